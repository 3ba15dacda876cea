import { forEachKind } from "../../base/readings/kind.ts";
import { PORTUGUESE_KINDS } from "../../base/readings/kinds-portuguese.ts";
import type { Texts } from "./english.ts";

const plural = (count: number, one: string, many: string) => `${count} ${count === 1 ? one : many}`;

/** As spoken in Portugal. */
export const portuguese: Texts = {
  skipToContent: "Saltar para o conteúdo",
  pages: "Páginas",
  tabs: {
    office: "Escritório",
    people: "Pessoas",
    report: "Relatório",
    devices: "Aparelhos",
    pis: "Pis",
    setup: "Configuração",
  },
  setupParts: { settings: "Definições do escritório", access: "Acesso" },
  loading: "A carregar …",
  noDataYet: "Ainda não há dados. O Pi está ligado? Este dispositivo está na rede do escritório?",
  connection: "Ligação",
  connectionStates: { connecting: "A ligar", live: "Ligado", lost: "Sem ligação" },
  noPiAnswers: "Nenhum Pi responde.",
  lastKnownValues: "Estes são os últimos valores conhecidos.",
  retryIn: (seconds) => `Nova tentativa dentro de ${seconds} s.`,
  retrying: "A tentar de novo …",
  cutOff: (name) =>
    `${name}, que mostra esta página, perdeu o contacto com muitos outros Pis. Os valores podem ` +
    "ser antigos.",
  pisOnline: (online, all) => `${online} de ${all} Pis online`,
  nodeEvents: {
    joined: (name) => `${name} entrou`,
    alive: (name) => `${name} está online de novo`,
    lost: (name) => `Sem contacto com ${name}`,
    stopped: (name) => `${name} foi parado`,
    left: (name) => `${name} saiu`,
  },
  footer: (name) =>
    `Sem servidor nem nuvem: todos os Pis têm esta página. Esta vem de ${name}. ` +
    "Para programadores:",
  metrics: "métricas",
  syncCheck: "Sincronização (igual em todos os Pis)",

  settings: "Idioma, unidades, cores",
  language: "Idioma",
  theme: "Cores",
  themes: { auto: "Automático", light: "Claro", dark: "Escuro" },

  troubles: {
    stuffy: {
      word: "Ar abafado",
      one: (room) => `${room}: ar abafado`,
      many: (count) => `${count} salas com ar abafado`,
    },
    warm: {
      word: "Calor",
      one: (room) => `${room}: está calor`,
      many: (count) => `${count} salas demasiado quentes`,
    },
    cold: {
      word: "Frio",
      one: (room) => `${room}: está frio`,
      many: (count) => `${count} salas demasiado frias`,
    },
    silent: {
      word: "Sem dados",
      one: (room) => `${room}: sem dados`,
      many: (count) => `${count} salas sem dados`,
    },
  },
  checkDevice: (name) => `${name} precisa de atenção`,
  allFine: "Está tudo bem",
  roomsFree: (count) =>
    count === 0 ? "Nenhuma sala livre" : plural(count, "sala livre", "salas livres"),

  rooms: "Salas",
  kinds: forEachKind((kind) => PORTUGUESE_KINDS[kind].title),
  air: { fine: "bom", poor: "abafado", bad: "mau" },
  motion: "detetado",
  noMotion: "nenhum",
  contacts: { window: "Janela", door: "Porta" },
  closed: "fechada",
  open: "aberta",
  justNow: "agora mesmo",
  ago: (span) => `há ${span}`,
  stale: "antigo",
  noUpdateFor: (span) => `sem atualização há ${span}`,
  simulated: "simulado",
  measuredBy: (sensors) => `Medido por ${sensors}`,
  simulatedData: "Dados simulados",
  noReadings: "Ainda não há leituras",
  noSensors: "Ainda não há leituras. Ligue um sensor a um Pi.",
  showConnected: "Ver os aparelhos novos, ou adicionar um",
  showPlan: "Planta",
  showWall: "Ecrã de parede",
  showFloorWall: "Ecrã de parede deste piso",
  peopleInRoom: "Pessoas nesta sala:",
  presence: "Presença",
  presences: {
    taken: "Ocupada",
    probablyTaken: "Talvez ocupada",
    probablyFree: "Talvez livre",
    free: "Livre",
    inUse: "Em uso",
    empty: "Vazia",
    unknown: "Sensor desligado",
    booked: "Reservada",
    nobodyCame: "Ninguém veio",
    noCalendar: "Sem ligação ao calendário",
  },
  bookings: {
    title: "Reservas",
    until: (time) => `Reservada até ${time}`,
    from: (time) => `Reservada às ${time}`,
    notBooked: "Sem reserva",
    noMore: "Não há mais hoje",
    outdated: "O calendário pode estar desatualizado.",
  },
  doorSign: {
    title: "Placa da porta",
    unknown: "Não se sabe",
    noSource: "Esta sala não tem sensor de movimento nem calendário.",
    until: (time) => `até ${time}`,
    allDay: "até ao fim do dia",
    nearest: "Sala livre mais próxima",
    air: "Ar",
  },
  peopleHere: (count) => plural(count, "pessoa", "pessoas"),
  lastCounted: (count) => `${count} na última contagem`,
  likelihood: (percent) => `${percent} % de probabilidade de estar ocupada`,
  dayRange: (lowest, highest) => `Últimas 24 horas: ${lowest} a ${highest}`,

  target: "Temperatura pretendida",
  setTarget: "Definir temperatura",
  lowerTarget: "Baixar a temperatura pretendida",
  raiseTarget: "Subir a temperatura pretendida",
  onTarget: "como pretendido",
  aboveTarget: (difference) => `${difference} a mais`,
  belowTarget: (difference) => `${difference} a menos`,
  alsoSet: (value, by) => `${value} definidos ao mesmo tempo (em ${by})`,
  alsoCleared: (by) => `a temperatura foi removida ao mesmo tempo (em ${by})`,
  who: (who) =>
    who.replace(/^(.*)'s phone$/, "telemóvel de $1").replace(/^a visitor$/, "visitante"),
  removedBy: (who) => `Removida por ${who}`,
  setBy: (who) => `Definida por ${who}`,
  undo: "Anular",
  thermostatBadges: {
    heating: "A aquecer",
    cooling: "A arrefecer",
    saving: "A poupar",
    window: "Janela aberta",
    frost: "Anticongelação",
    off: "Termóstato desligado",
  },
  outputsTitle: "Aquecimento, arrefecimento e outros aparelhos",
  outputs: {
    heating: "Aquecimento",
    cooling: "Ar condicionado",
    ventilation: "Ventoinha",
    light: "Luz",
  },
  switched: (state, kind) => {
    if (state === "unknown") return "estado desconhecido";
    const ending = kind === "light" || kind === "ventilation" ? "a" : "o";
    return `${state === "on" ? "ligad" : "desligad"}${ending}`;
  },
  unconfirmed: "sem confirmação",
  valveSetpoint: "Definido na válvula",
  wantedSentConfirmed: (wanted, sent, confirmed) =>
    `Pretendido: ${wanted} · Enviado: ${sent} · Confirmado: ${confirmed}`,
  lastChanges: "Últimas mudanças",
  resetTrip: "Repor a proteção",
  switchTo: { auto: "Automático", on: "Ligar", off: "Desligar" },
  switchFor: "Durante quanto tempo",
  tryRule: "Experimentar no passado",
  trialFields: { above: "ligar acima de", usual: "habitual", saving: "poupança" },
  asNow: "a atual",
  trialNote: "Usa os valores medidos. Com outras definições, teriam sido diferentes.",
  onlyOccupied: "só quando está alguém",
  tryNow: "Experimentar",
  useRule: "Usar esta regra",
  ruleUsed: "Todos os Pis usam agora a regra. Pode alterá-la nas definições do escritório.",
  ruleApplied: "ligado",
  ruleResult: (days, hours, empty) =>
    `Em ${plural(days, "dia", "dias")}, teria estado ligado ${plural(hours, "hora", "horas")}` +
    (empty > 0 ? `, ${empty} das quais sem ninguém.` : "."),
  forSpan: (span) => `durante ${span}`,
  undoTarget: (value) => `Anular: voltar a ${value}`,
  close: "Fechar",
  signIn: "Entrar",
  signOut: "Sair",
  signInFirst: "Para alterar isto, entre como administrador.",
  whoMay: {
    use: "Só administradores e pessoas com um link podem alterar isto.",
    switch: "Só administradores e pessoas com um link podem ligar e desligar à mão.",
    administer: "Só os administradores podem fazer isto.",
  },
  refusedKey: {
    link: "O seu link expirou ou foi revogado. Peça um novo a um administrador.",
    administrator: "A sessão terminou: o proprietário removeu-o ou alterou a sua palavra-passe.",
  },
  saveRecoveryKey: "A chave de recuperação ainda está neste Pi. O proprietário tem de a guardar.",
  joinOfficeNetwork: "Para alterar isto, ligue este dispositivo à rede do escritório, sem VPN.",
  noAnswer: "Este Pi não responde.",

  ask: "Perguntar",
  askExamples: "ex.: quem está, ajuda",

  whosIn: "Quem está cá",
  nobodyRegistered: "Nenhuma pessoa registada está presente",
  noPhones: "Ainda ninguém registou o telemóvel. Registe o seu abaixo.",
  unknownDevices: (count) =>
    plural(count, "dispositivo desconhecido", "dispositivos desconhecidos"),
  peopleIn: (count) =>
    count === 0 ? "Não está ninguém" : plural(count, "pessoa presente", "pessoas presentes"),
  morePeople: (count) => `mais ${count}`,
  isIn: "Presente",
  isOut: "Ausente",
  since: (time) => `desde ${time}`,
  lastSeen: (time) => `visto pela última vez: ${time}`,
  neverSeen: "ainda não visto",
  sharedDevice: (mac) =>
    `${mac} não conta: é usado por vários dispositivos, por exemplo atrás de um repetidor Wi-Fi.`,
  registerAt: (host) => `Abra ${host} no telemóvel para aparecer aqui.`,
  registerPhone: "Registar o meu telemóvel",
  myPhone: "O meu telemóvel",
  staysRegistered: "Como manter o registo",
  whyRegister:
    "Abra esta página no seu telemóvel, no Wi-Fi do escritório. Assim, os colegas veem quando " +
    "está presente. Guardamos o seu nome, o endereço do telemóvel e se está no escritório. Pode " +
    "remover estes dados em qualquer altura.",
  findingDevice: "À procura do seu dispositivo …",
  tryAgain: "Tentar de novo",
  thisDevice: "Este dispositivo:",
  registeredTo: (name) => `registado em nome de ${name}`,
  yourName: "O seu nome",
  nameKnown: (name) =>
    `${name} já está registado. Se for você, indique o código que o seu outro dispositivo mostra ` +
    "aqui. Se não, acrescente o apelido.",
  deviceCode: "Código",
  anotherDevice: "Adicionar outro dispositivo",
  enterCode: (code) => `Abra lá esta página e indique o seu nome e o código ${code}.`,
  register: "Registar",
  addressChanged: (name) => `O seu telemóvel tem um novo endereço. Ainda é ${name}?`,
  stillMe: (name) => `Sim, sou ${name}`,
  registered: (name) =>
    `Feito. ${name} aparece como presente enquanto este telemóvel estiver no escritório.`,
  removePhone: "Remover o meu telemóvel",
  phoneRemoved: "Removido de todos os Pis.",
  privateAddress:
    "O seu telemóvel usa um endereço Wi-Fi privado e pode mudá-lo. Nesse caso, aparece como " +
    "ausente até se registar de novo. Para manter o mesmo endereço no Wi-Fi do escritório:",
  iphone: "Definições › Wi-Fi › ⓘ junto à rede › Endereço Wi-Fi privado › Fixo ou Desligado",
  android: "Definições › Wi-Fi › a rede do escritório › ⚙ › Privacidade › Usar MAC do dispositivo",

  rename: "Mudar o nome",
  personRenamed: (from, to) => `${from} chama-se agora ${to}.`,
  floorLabel: "Piso",
  noRoom: (room) => `Não existe nenhuma sala “${room}”.`,
  allRooms: "Todas as salas",
  removeTarget: "Remover temperatura",
  history: "Histórico",
  measurement: "Medição",
  period: "Período",
  periods: { hour: "1 h", day: "24 h", week: "7 dias", month: "30 dias" },
  interval: "Intervalo",
  compareWith: "Comparar com",
  removeRoom: (room) => `Remover ${room}`,
  historyStates: {
    loading: "A carregar …",
    failed: "Não foi possível carregar o histórico. Nova tentativa dentro de um minuto.",
  },
  time: "Hora",
  average: "Média",
  lowest: "Mínimo",
  highest: "Máximo",
  asTable: "Ver em tabela",
  downloadCsv: (room) => `Transferir CSV: ${room}`,

  floorPlan: "Planta",
  showCards: "Ver cartões",
  editPlan: "Editar planta",
  done: "Concluir",
  planHelp:
    "Arraste cada sala para o seu lugar, ou selecione-a e use as setas do teclado. Todos veem a " +
    "nova planta.",
  choosePicture: "Escolher imagem",
  noPicture: "Ainda não há imagem deste piso.",
  addPicture: "Escolha “Editar planta” para adicionar uma.",
  badPicture: "Este ficheiro não é uma imagem ou é demasiado grande. Um SVG pode ter até 48 kB.",
  tooManyPictures: (max) => `No máximo ${max} pisos podem ter uma imagem.`,
  moveRoom: (room) => `${room}: arraste ou use as setas do teclado`,

  name: "Nome",
  save: "Guardar",
  renamePi: "Mudar o nome ou a sala",
  addresses: "Endereços",
  identity: "ID",
  newDevices: (count) => plural(count, "aparelho novo", "aparelhos novos"),
  addPi: "Adicionar um Pi",

  search: "Procurar",
  searchHelp: "Sala, pessoa, aparelho ou Pi",
  nothingFound: (text) => `Nada se chama “${text}”.`,
  moreFound: (count) => `Mais ${count}: escreva outra letra`,
  found: { room: "Sala", person: "Pessoa", pi: "Pi", device: "Aparelho" },
  floor: (floor) => `Piso ${floor}`,
  floors: "Pisos",
  noRoomsOn: (floor) => `Não há salas no piso “${floor}”`,
  noFloor: "Outras salas",
  personIn: "presente",
  personAway: "ausente",

  needsAttention: "Precisa de atenção",
  allWell: "Todos os Pis funcionam",
  offlineSince: {
    lost: (ago) => `Visto pela última vez ${ago}. Verifique a alimentação e a rede.`,
    stopped: (ago) => `Parado ${ago}. Inicie-o de novo, ou remova-o.`,
  },
  workingPis: "Pis a funcionar",
  noOtherPis: "Por agora, este é o único Pi do escritório.",
  noSuchPi: "Este Pi não pertence ao escritório.",
  removeOrReplace: "Remover ou substituir",
  replaceHelp:
    "Para substituir este Pi, desligue-o, adicione o novo e escolha-o aqui. O novo fica com o " +
    "nome, a sala e a calibração.",
  successor: "Substituir por",
  noSuccessor: "Sem substituto",
  removePi: (name) => `Remover ${name}`,
  replacePi: (name) => `Substituir ${name}`,
  confirmRemoval: (name) =>
    `Remover ${name} de vez? O seu código de adesão deixa de funcionar. O histórico fica.`,
  piRemoved: (name, admitted) =>
    `${name} foi removido. Se foi roubado, mude as palavras-passe nas definições do escritório.` +
    (admitted && ` Estes Pis entraram através dele; remova os que não conhece: ${admitted}.`),
  details: "Detalhes",
  officeId: "ID do escritório",
  checks: "Verificações",
  checksHelp: "O Pi verifica-se de hora a hora. Para mais, execute nele “watercooler doctor”.",
  checksOld: "Estes resultados são de antes de o Pi ficar offline.",
  checkStates: { ok: "Bem", warn: "Aviso", fail: "Falha" },
  checkNames: {
    power: "Energia",
    disk: "Armazenamento",
    clock: "Relógio",
    wifi: "Wi-Fi",
    keys: "Chaves",
    groups: "Sensores",
  },
  allPis: "Todos os Pis",
  nodeStates: { alive: "Online", lost: "Sem contacto", stopped: "Parado" },
  room: "Sala",
  version: "Versão",
  responseTime: "Tempo de resposta",
  demo: {
    "Open space": "Espaço aberto",
    "Meeting room": "Sala de reuniões",
    Kitchen: "Cozinha",
    Lab: "Laboratório",
    Reception: "Receção",
  },
  splitOffice: "Dividir o escritório em dois",
  joinHalves: "Ligar as metades de novo",
  cutTitle: "E se a rede falhar?",
  splitHelp:
    "Experimente nesta demonstração: as duas metades do escritório continuam a funcionar e " +
    "depois voltam a entender-se.",
  isSplit:
    "A rede está cortada ao meio. Escolha outra temperatura em cada metade e volte a ligá-las.",
  half: (pis) => plural(pis, "Pi", "Pis"),
  halfTarget: "temperatura pretendida na sala de reuniões",
  openHalf: "Ver o escritório a partir daqui",
  halvesCompare: "Ligadas de novo. Os Pis contam uns aos outros o que mudou …",
  halvesAgree: (target) =>
    `As duas metades estão de acordo: ${target}. Se mudou as duas, a sala de reuniões mostra ` +
    "também a outra mudança, até alguém definir a temperatura de novo.",
  meshSummary: (pis, links, offline) =>
    `${plural(pis, "Pi", "Pis")}, ${plural(links, "ligação", "ligações")}` +
    (offline > 0 ? `, ${offline} offline` : ""),
};
