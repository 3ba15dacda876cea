const count = (number: number, one: string, many: string) =>
  `${number} ${number === 1 ? one : many}`;

export const meshEnglish = {
  picture: "The Pis and their connections",
  looks: {
    working: "Working",
    attention: "Needs attention",
    lost: "Lost contact",
    stopped: "Stopped",
  },
  inHalf: (half: number) => `Working in half ${half}`,
  newLinks: (links: number) => `${links} new`,
  serving: "Serves this page",
  linkedTo: (names: readonly string[]) => `Connected to ${names.join(", ")}`,
  summary: (pis: number, links: number, offline: number) =>
    `${count(pis, "Pi", "Pis")}, ${count(links, "connection", "connections")}` +
    (offline > 0 ? `, ${offline} offline` : ""),
  agreement: {
    "all-agree": (pis: number): string => (pis === 2 ? "Both Pis agree" : `All ${pis} Pis agree`),
    "online-agree": (pis: number) => `The ${pis} online Pis agree`,
    differing: (_: number) => "The Pis don't agree yet",
    unknown: (_: number) => "Unknown if all Pis agree",
    alone: (_: number) => "This Pi works alone",
    "no-answer": (_: number) => "No Pi answers",
  },
  agreementHelp: {
    "all-agree": "They have the same targets, devices and settings.",
    "online-agree": "The others catch up when they are back.",
    differing: "A change has not reached all of them.",
    unknown: "A Pi has just started, or runs another version.",
    alone: "It has no other Pi to compare with.",
    "no-answer": "This is the last known picture.",
  },
  choosePi: "Choose a Pi to see its connections.",
};

export type MeshTexts = typeof meshEnglish;
