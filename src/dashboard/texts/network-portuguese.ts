import type { networkEnglish } from "./network-english.ts";

const plural = (count: number, one: string, many: string) => `${count} ${count === 1 ? one : many}`;

export const networkPortuguese: typeof networkEnglish = {
  counts: (all, here) =>
    `${plural(all, "dispositivo", "dispositivos")}, ${plural(here, "visto", "vistos")} agora`,
  searchHelp: "Nome, endereço ou fabricante",
  show: "Mostrar",
  filters: { all: "Todos", here: "Presentes", unknown: "Sem nome", newest: "Recentes" },
  isNew: "Novo",
  firstSeen: (time) => `visto pela primeira vez: ${time}`,
  found: (count) =>
    count === 0
      ? "Nenhum dispositivo corresponde."
      : plural(count, "dispositivo corresponde.", "dispositivos correspondem."),
  noHosts: "Sem dispositivos. Os Pis ainda não encontraram nenhum, ou não os pode ver daqui.",
  showMore: "Mostrar mais",
  shown: (shown, all) => `${shown} de ${all}`,
  here: "Visto agora",
  gone: "Não está cá",
  watched: "Vigiado",
  nameSources: {
    administrator: "Nome dado por um administrador",
    device: "Nome em Dispositivos",
    mdns: "Nome indicado pelo dispositivo (mDNS)",
    dns: "Nome indicado pela rede (DNS)",
  },

  whatAdministratorsDo:
    "Os administradores podem dar nome a um dispositivo, vigiá-lo ou atribuí-lo a uma pessoa.",
  edit: "Editar",
  hostName: "Nome do dispositivo",
  nameExample: "p. ex. Impressora",
  watch: "Vigiar: alertar quando desaparecer",
  owner: "Pessoa",
  ownerHelp: "Escolha, ou escreva um nome novo",
  givingHelp: "Os colegas veem esta pessoa como presente enquanto o dispositivo cá estiver.",
  give: "Atribuir a esta pessoa",
  belongsTo: (name) =>
    `Este dispositivo mostra quando ${name} está presente, por isso não pode ser vigiado.`,
  takeFrom: (name) => `Retirar a ${name}`,
  confirmTaking: (name) =>
    `Retirar este dispositivo a ${name}? Sem nenhum dispositivo, ${name} também sai da lista.`,

  coverage: (covered, all) =>
    covered === all
      ? `Os Pis procuram em ${plural(all, "sub-rede", "sub-redes")}`
      : `Os Pis procuram em ${covered} de ${plural(all, "sub-rede", "sub-redes")}`,
  subnetStates: {
    searched: (pis) => `${pis} procura aqui.`,
    "first-sweep": (pis) =>
      `${pis} procura aqui pela primeira vez. Podem faltar dispositivos durante alguns minutos.`,
    starting: (pis) => `A procura começa dentro de momentos (${pis}).`,
    off: (pis) =>
      "Sem procura, por isso faltam os dispositivos silenciosos. Ative “Procurar dispositivos” " +
      "em Configuração, Acesso, ou defina “neighbours.search: yes” em watercooler.yaml num dos " +
      `seus Pis (${pis}).`,
    public: (pis) =>
      "Sem procura, porque os endereços são públicos. Se a sub-rede for sua, defina " +
      `“neighbours.search: yes” em watercooler.yaml num dos seus Pis (${pis}).`,
    unreadable: (pis) =>
      `Não é possível procurar em ${pis}. É preciso o “ip” do Linux: instale o iproute2.`,
    "no-pi": (pis) =>
      `Sem procura, porque nenhum Pi funciona aqui. Verifique a alimentação e a rede de ${pis}.`,
  },
  partly: "É demasiado grande para uma procura completa: pode faltar um dispositivo silencioso.",
  otherSubnets:
    "Os dispositivos de outras sub-redes, como um Wi-Fi de visitantes, não são vistos. Ligue " +
    "lá também um Pi. Um Pi pode ter o cabo numa sub-rede e o Wi-Fi noutra.",
};
