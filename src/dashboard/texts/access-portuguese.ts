import type { AccessTexts } from "./access-english.ts";

export const accessPortuguese: AccessTexts = {
  password: "Palavra-passe",
  signInHelp: "Para administradores. A sessão dura até fechar ou recarregar esta página.",
  demoHelp: "Isto é uma demonstração, por isso o nome e a palavra-passe já estão preenchidos.",
  wrongPassword: "O nome ou a palavra-passe estão errados.",
  forgot: "Esqueceu-se da palavra-passe?",
  getNewPassword: "Obter uma nova palavra-passe",
  askOwner:
    "Peça uma nova palavra-passe ao proprietário. Em Configuração, Acesso, ele escolhe " +
    "“Nova palavra-passe” ao lado do seu nome e deixa-o escrever uma.",
  ownerNeedsKey: "Se é o proprietário, escreva a chave de recuperação que guardou no início.",
  keyIsOnPi: "Se não a guardou, execute no primeiro Pi: sudo watercooler recovery-key",
  allStays: "Todas as definições, links e Pis ficam.",
  keyWarning:
    "Sem HTTPS, uma página falsa pode roubar esta chave. " +
    "É mais seguro executar este comando com o seu nome, no seu computador ou num Pi:",
  keyCommand: "watercooler recovery-key --owner NOME",
  keyHasTypo: "A chave de recuperação tem um erro. São onze grupos de cinco caracteres.",
  keyOfOtherOffice: "Esta chave de recuperação é de outro escritório.",
  ownerIsCalled: (name) => `O proprietário chama-se ${name}. Escreva esse nome.`,
  noOwner:
    "Este escritório ainda não tem administrador. " +
    "Abra o link que “sudo watercooler status” mostra no primeiro Pi.",
  setupTitle: "Configure o seu escritório",
  setupHelp: "Passa a ser o proprietário, o primeiro administrador. Os colegas veem o seu nome.",
  setUp: "Ser o proprietário",
  wrongCode: "Este link não foi aceite. Confirme que o primeiro Pi está ligado e use o link dele.",
  passwordHelp: (length) =>
    `Anote estas seis palavras, ou escreva uma palavra-passe forte (${length}+ caracteres).`,
  weakPassword:
    "Esta palavra-passe é fácil de adivinhar. " +
    "Use cinco ou mais palavras sem relação entre si, ou um gestor de palavras-passe.",
  showPassword: "Mostrar o que escrevi",

  firstSteps: "Primeiros passos",
  hideSteps: "Ocultar os passos",
  addPiHelp: "Um código de adesão deixa entrar novos Pis. Recebe uma linha para colar em cada um.",
  uses: "Número de Pis",
  createCode: "Criar um código de adesão",
  pasteLine: "Cole esta linha num terminal do novo Pi. Só é mostrada agora.",
  pasteUpdate: "Cole esta linha num terminal de cada Pi que quer atualizar.",
  takeFrom: "Obter o Watercooler de",
  theRelease: "A versão publicada",
  choosePi: "Escolha um Pi",
  chooseTrusted: "Escolha um Pi em que confia: ele obtém direitos de root no Pi que corre a linha.",
  fromRelease: "O servidor desta linha obtém direitos de root no seu Pi. Verifique o endereço.",
  getsRoot: (pi) =>
    `"${pi}" obtém direitos de root no Pi que corre esta linha. Continue só se confia nele.`,
  sourceSilent: (pi) => `"${pi}" não responde a este navegador. Escolha outro Pi.`,
  noPackage: (pi) =>
    `"${pi}" não tem um ficheiro de pacote para passar. Escolha outro Pi, ou instale o ` +
    "Watercooler como no primeiro Pi (docs/getting-started.md, passo 3).",
  installedAlready: "Se o Watercooler já está instalado no novo Pi:",
  waitingForPi: "À espera do novo Pi …",
  hasJoined: "entrou.",
  copy: "Copiar",
  copied: "Copiado",
  addSensor: "Adicionar um sensor",
  addSensorHelp: "Desligue um Pi, ligue-lhe o sensor e volte a ligá-lo. A maioria funciona logo.",
  registerYourPhone: "Registar o seu telemóvel",
  phoneHelp: (host) => `No Wi-Fi do escritório, leia este código com o telemóvel ou abra ${host}.`,
  isMyPhone: "Este é o meu telemóvel",
  saveKey: "Guardar a chave de recuperação",

  titles: {
    administrators: "Administradores",
    links: "Links",
    "join-codes": "Códigos de adesão",
    "recovery-key": "Chave de recuperação",
    log: "Quem alterou o quê",
  },
  helps: {
    administrators: "Podem alterar tudo. Só o proprietário os adiciona e remove.",
    links: "Um link deixa um colega, um ecrã ou um script fazer mais, ou trabalhar de fora.",
    "join-codes": "Um código de adesão deixa entrar novos Pis neste escritório.",
    "recovery-key": "Dá uma nova palavra-passe ao proprietário, ou nomeia outro.",
    log: "A alteração mais recente aparece primeiro.",
  },

  owner: "Proprietário",
  addAdministrator: "Adicionar um administrador",
  newPassword: "Nova palavra-passe",
  changePassword: "Mudar a minha palavra-passe",
  passOn: "Entregue a palavra-passe antes de guardar, ou deixe o colega escrever uma aqui.",
  canSignIn: (name) => `${name} já pode iniciar sessão com esta palavra-passe.`,
  remove: "Remover",
  whatStays: (name) => `O que ${name} definiu fica. Todos os códigos de ${name} terminam.`,
  linksStop: (name) => `${name} criou estes links. Deixam de funcionar, a menos que os assinale.`,
  addedPis: (name, pis) =>
    `${name} adicionou estes Pis: ${pis}. Ficam, por isso remova os que não conhece.`,
  suspectPis: "Estes Pis partilham um código usado vezes demais. Saem, a menos que os assinale.",
  changeSecrets: (name, secrets) => `Mude estes segredos, que ${name} pode conhecer: ${secrets}.`,
  calendarOf: (room) => `Endereço do calendário de ${room}`,
  passwordOf: (device) => `Palavra-passe de ${device}`,
  linksStopped: (links) => `Estes links deixaram de funcionar: ${links}.`,
  changesLost: (count) => `Este Pi estava cheio. Alterações perdidas: ${count}.`,
  endSsh: (name) => `Se ${name} consegue entrar num Pi por ssh, retire também esse acesso.`,
  isRemoved: (name) => `${name} deixou de ser administrador.`,

  addLink: "Adicionar um link",
  linkFor: "Para quem ou para quê?",
  role: "Permite",
  roles: { use: "Definir temperaturas, ligar e desligar", view: "Ver", push: "Enviar medições" },
  place: "Pode alterar",
  validFor: "Válido durante",
  days: (days) => (days === 1 ? "1 dia" : `${days} dias`),
  noEnd: "Sem fim",
  until: (date) => `Até ${date}`,
  ended: "Expirou",
  madeBy: (name) => `Criado por ${name}`,
  createLink: "Criar link",
  shownOnce: "Entregue este link agora. Não volta a ser mostrado, e quem o tiver pode usá-lo.",
  revoke: "Revogar",
  revokeLink: (name) =>
    `Revogar o link “${name}”? Deixa logo de funcionar. Tudo o que foi definido com ele fica.`,
  usesLink: (name) => `Este browser usa o link “${name}”.`,
  forgetLink: "Esquecer",

  usedBy: (used, uses) => `${used} de ${uses} usados`,
  codeStates: { "used-up": "Esgotado", expired: "Expirou", revoked: "Revogado" },
  overused: "Entraram mais Pis do que o código permite. Um cartão pode ter sido roubado.",
  whichStay:
    "Estes Pis entraram com esse código ou através desse Pi. Assinale os que conhece. Os outros " +
    "perdem o acesso até entrarem com um código novo.",
  unseenGo: (ids) => `Estes Pis foram admitidos mas nunca vistos, e são removidos: ${ids}`,
  revokeCode: "Revogar este código de adesão? A seguir escolhe quais dos seus Pis ficam.",

  keyIsUnsaved: "Sem esta chave, o proprietário que esqueça a palavra-passe fica sem acesso.",
  showKey: "Mostrar a chave de recuperação",
  keyOnPaper:
    "Guarde-a no cofre da empresa: dá controlo total, e uma cópia funciona para sempre. " +
    "Para a usar, escolha “Esqueceu-se da palavra-passe?” " +
    "ao entrar, ou execute: watercooler recovery-key --owner NOME",
  print: "Imprimir",
  haveSaved: "Já a imprimi ou anotei",
  deleteKey: "Apagá-la dos Pis",
  keyIsSaved: "O proprietário guardou a chave de recuperação. Já nenhum Pi a tem.",

  through: (time, pi) => `${time}, através de ${pi}`,
  showOlder: "Mostrar alterações mais antigas",
  notVerified: "Não verificado: só este Pi o diz",
};
