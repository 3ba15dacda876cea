import type { MeshTexts } from "./mesh-english.ts";

export const meshPortuguese: MeshTexts = {
  picture: "Os Pis e as suas ligações",
  looks: {
    working: "A funcionar",
    attention: "Precisa de atenção",
    lost: "Sem contacto",
    stopped: "Parado",
  },
  serving: "Serve esta página",
  linkedTo: (names) => `Ligado a ${names.join(", ")}`,
  summary: (online, all, links) =>
    `${online < all ? `${online} de ` : ""}${all} ${all === 1 ? "Pi" : "Pis"} online · ` +
    `${links} ${links === 1 ? "ligação" : "ligações"}`,
};
