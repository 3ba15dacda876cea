import type { MeshTexts } from "./mesh-english.ts";

export const meshPortuguese: MeshTexts = {
  picture: "Os Pis e as suas ligações",
  looks: {
    working: "A funcionar",
    attention: "Precisa de atenção",
    lost: "Sem contacto",
    stopped: "Parado",
  },
  inHalf: (half) => `Ativo na metade ${half}`,
  newLinks: (links) => `${links} ${links === 1 ? "nova" : "novas"}`,
  serving: "Serve esta página",
  linkedTo: (names) => `Ligado a ${names.join(", ")}`,
  summary: (pis, links, offline) =>
    `${pis} ${pis === 1 ? "Pi" : "Pis"}, ${links} ${links === 1 ? "ligação" : "ligações"}` +
    (offline > 0 ? `, ${offline} offline` : ""),
  agreement: {
    "all-agree": (pis) => `Os ${pis === 2 ? "dois" : pis} Pis concordam`,
    "online-agree": (pis) => `Os ${pis} Pis online concordam`,
    differing: () => "Os Pis ainda não concordam",
    unknown: () => "Não se sabe se concordam",
    alone: () => "Este Pi funciona sozinho",
    "no-answer": () => "Nenhum Pi responde",
  },
  agreementHelp: {
    "all-agree": "Têm as mesmas definições e os mesmos dispositivos.",
    "online-agree": "Os outros atualizam-se quando voltarem.",
    differing: "Uma alteração ainda não chegou a todos.",
    unknown: "Um Pi acabou de arrancar, ou tem outra versão.",
    alone: "Não tem outro Pi com que se comparar.",
    "no-answer": "Esta é a última imagem conhecida.",
  },
  choosePi: "Escolha um Pi para ver as suas ligações.",
};
