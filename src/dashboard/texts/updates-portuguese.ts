import type { UpdatesTexts } from "./updates-english.ts";

export const updatesPortuguese: UpdatesTexts = {
  title: "Atualizações",
  unknown: "Não se sabe se há atualizações.",
  noneKnown: "Não se conhece uma versão mais recente. Os Pis procuram todos os dias.",
  noReleases: "Nenhum Pi tem uma fonte de versões, por isso esta página não os pode atualizar.",

  available: (version) => `A versão ${version} está disponível`,
  update: "Atualizar",
  updateHelp: "Os Pis atualizam-se à vez. Se a nova versão falhar num, ele volta atrás sozinho.",
  automaticFrom: (date) => `Depois de ${date}, começa sozinha numa manhã de trabalho.`,

  running: (version) => `A atualizar para ${version}`,
  stopped: (version) => `A atualização para ${version} parou`,
  incomplete: (version) => `Nem todos os Pis têm a versão ${version}`,
  progress: (done, all) => `Pis prontos: ${done} de ${all}`,
  startedBy: (name) => `Iniciada por ${name}`,
  byItself: "Automática, em manhãs de trabalho",
  states: {
    current: "Nada a instalar",
    waiting: "À espera",
    installing: "A instalar",
    trial: "Em teste",
    off: "Offline, atualiza ao voltar",
    "no-source": "Sem fonte de versões",
    "not-installed": "Não instalou, vai tentar de novo",
    "went-back": "Voltou à versão anterior",
    vanished: "Ficou offline durante a atualização",
    stuck: "A atualização não termina",
    skipped: "Fora desta atualização",
  },
  andMore: (count) => `e mais ${count}`,
  reasons: {
    no_source: "Este Pi não tem uma fonte de versões.",
    not_newer: "Esta versão não é mais recente do que a instalada.",
    not_in_source: "A fonte de versões não tem esta versão.",
    no_way_back: "Falta o ficheiro da versão instalada, por isso não poderia voltar atrás.",
    source_unreachable: "O Pi não chegou à fonte de versões. Verifique o seu acesso à Internet.",
    apt_busy: "Estava a decorrer outra instalação, ou o pacote está retido.",
    no_space: "O cartão SD está demasiado cheio.",
    interrupted: "A atualização foi interrompida, por exemplo por um corte de energia.",
    no_answer: "O atualizador deste Pi não respondeu ao pedido.",
    install_failed: "Não foi possível instalar o pacote.",
    stopped: "A nova versão parou ou falhou.",
    not_joined: "A nova versão não chegou aos outros Pis.",
    no_page: "A página não funcionou com a nova versão.",
    lost_sensor: "Um sensor com fios não funcionou com a nova versão.",
  },
  unknownReason: "O motivo é desconhecido.",
  log: "Últimas linhas do registo",
  logAfterSignIn: "Os administradores veem o registo depois de iniciarem sessão.",
  resume: "Retomar",
  cancel: "Cancelar a atualização",
  cancelHelp: "Se cancelar, mais nenhum Pi instala esta versão. Os que já começaram terminam.",
  tryAgain: "Tentar de novo",
  resumeHelp: "“Retomar” atualiza os outros Pis. “Tentar de novo” inclui também os que falharam.",

  automatic: "Atualizar automaticamente",
  automaticHelp: "Sete dias depois de sair uma versão, numa manhã de trabalho.",

  byLine: "Atualizar um Pi no seu terminal",
  byLineHelp:
    "Primeiro corra o instalador mais recente num Pi. Depois escolha aqui esse Pi. Desta forma " +
    "não há teste, e o Pi só volta atrás se a nova versão não arrancar.",

  restartsTitle: (count) =>
    count === 1 ? "Um Pi precisa de reiniciar" : `${count} Pis precisam de reiniciar`,
  needsRestart: "As correções do sistema operativo só têm efeito depois de reiniciar.",
  restart: "Reiniciar",
  confirmRestart: (name) =>
    `Reiniciar “${name}”? Os seus aparelhos com fios não funcionam até ele voltar.`,
  restarting: "A reiniciar…",
};
