import type { peopleEnglish } from "./people-english.ts";

export const peoplePortuguese: typeof peopleEnglish = {
  noPhones: "Ainda ninguém registou o telemóvel. Registe o seu abaixo.",
  isIn: "Presente",
  isAway: "Ausente",
  since: (time) => `desde ${time}`,
  lastSeen: (time) => `visto pela última vez: ${time}`,
  sharedDevice: (mac) =>
    `${mac} não conta: é usado por vários dispositivos, por exemplo atrás de um repetidor Wi-Fi.`,
  myPhone: "O meu telemóvel",
  staysRegistered: "Como manter o registo",
  whyRegister:
    "Abra esta página no seu telemóvel, no Wi-Fi do escritório. Todas as pessoas nesta rede que " +
    "possam abrir esta página, e quem tiver um link, veem o seu nome, o endereço do telemóvel, " +
    "se está presente, desde quando e, por vezes, a sala. Só os administradores veem quando " +
    "esteve cá pela última vez, mas os outros podem tomar nota. Pode remover o seu nome em " +
    "qualquer altura.",
  findingDevice: "À procura do seu dispositivo …",
  tryAgain: "Tentar de novo",
  thisDevice: "Este dispositivo:",
  registeredTo: (name) => `registado em nome de ${name}`,
  yourName: "O seu nome",
  nameKnown: (name) =>
    `${name} já está registado. Se for você, indique o código que o seu outro dispositivo mostra ` +
    "aqui, ou peça a um administrador. Se não, acrescente o apelido.",
  deviceCode: "Código",
  anotherDevice: "Adicionar outro dispositivo",
  enterCode: (code) => `Abra lá esta página e indique o seu nome e o código ${code}.`,
  register: "Registar",
  addressChanged: (name) => `Este dispositivo tem um novo endereço. Ainda é ${name}?`,
  areYou: (name) => `É ${name}?`,
  stillMe: (name) => `Sim, sou ${name}`,
  registered: (name) =>
    `Feito. ${name} aparece como presente enquanto este telemóvel estiver no escritório.`,
  removePhone: "Remover o meu telemóvel",
  phoneRemoved: "Removido de todos os Pis.",
  privateAddress:
    "O seu telemóvel usa um endereço Wi-Fi privado e pode mudá-lo. Nesse caso, aparece como " +
    "ausente até voltar a abrir esta página. Para manter o mesmo endereço no Wi-Fi do escritório:",
  iphone: "Definições › Wi-Fi › ⓘ junto à rede › Endereço Wi-Fi privado › Fixo ou Desligado",
  android: "Definições › Wi-Fi › a rede do escritório › ⚙ › Privacidade › Usar MAC do dispositivo",
  renamed: (from, to) => `${from} chama-se agora ${to}.`,
  unknown: (reason) => (reason ? `Não se sabe: ${reason}` : "Não se sabe"),
  remove: "Remover",
  confirmRemoval: (name) =>
    `Remover ${name}? Todos os Pis esquecem este nome e os seus dispositivos.`,
  removed: (name) => `${name} já não está na lista.`,

  deviceProblems: {
    tooFar:
      "Este Pi está noutra rede e não sabe de quem é este dispositivo. Use o navegador em que o " +
      "registou, ou abra a página de um Pi da sua rede.",
    notSeen:
      "Nenhum Pi vê este dispositivo. Ligue-o ao Wi-Fi do escritório, sem VPN, e tente de novo.",
    shared:
      "Vários dispositivos partilham este endereço, por exemplo atrás de um repetidor Wi-Fi. " +
      "Ligue-se diretamente ao Wi-Fi do escritório e tente de novo.",
    noPi:
      "Este dispositivo está numa rede sem Pi, por isso nenhum Pi vê quando está presente. Use " +
      "o Wi-Fi dos Pis, ou peça a um administrador que ligue um Pi a esta rede.",
  },
  codeHelp: "O código tem 8 algarismos.",
  wrongCode: (name) =>
    `O código não foi aceite para ${name}. Verifique-o e tente mais tarde, ou peça a um ` +
    "administrador.",
  askAdministrator: "Pedir a um administrador",
  waiting: (name) =>
    `Pediu o registo como ${name}. Diga a um administrador para iniciar sessão e abrir Pessoas.`,
  requests: "À sua espera",
  claims: (name) => `Alguém pede para registar um dispositivo como ${name}.`,
  unchecked: (name) => `Ninguém verificou este pedido. Pergunte primeiro a ${name}.`,
  giveTo: (name) => `Atribuir a ${name}`,
  confirmGiving: (name, mac) =>
    `${mac} é o dispositivo de ${name}? Quem o usa poderá agir como ${name}.`,
};
