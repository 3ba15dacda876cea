const count = (number: number, one: string, many: string) =>
  `${number} ${number === 1 ? one : many}`;

export const meshEnglish = {
  picture: "The Pis and their links",
  looks: {
    working: "Working",
    attention: "Needs attention",
    lost: "Lost contact",
    stopped: "Stopped",
  },
  serving: "Serves this page",
  linkedTo: (names: readonly string[]) => `Linked to ${names.join(", ")}`,
  summary: (online: number, all: number, links: number) =>
    `${online < all ? `${online} of ` : ""}${count(all, "Pi", "Pis")} online · ` +
    count(links, "link", "links"),
};

export type MeshTexts = typeof meshEnglish;
