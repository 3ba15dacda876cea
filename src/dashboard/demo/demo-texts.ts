import { useLocale } from "../texts/locale.ts";

const english = {
  recording: (file: string, span: string, end: string) =>
    `This demo plays the recording “${file}”, shifted by ${span} to the present. ` +
    `The times of day are unchanged. Last reading: ${end}.`,
  title: "Try to break it",
  help: "These Pis are real programs. Unplug any of them, even the one that serves this page.",
  lastPi: "The last Pi stays plugged in. It runs the office alone.",
  unplug: "Unplug",
  plugIn: "Plug in",
  starting: "Starting …",
  cut: "Cut the network in two",
  heal: "Heal the network",
  log: "What happened",
  heaterNow: (pi: string) => `${pi} switches the lab's heater.`,
  withThermometer: "Its half has the lab's thermometer.",
  withoutThermometer: "It can't reach the lab's thermometer.",
  isCut: "The network is cut in two",
  isRejoining: "The halves are joining again",
  bothHalves: (pi: string) => `Only the demo sees both halves. ${pi} sees its own.`,
  chooseTargets: (room: string) => `${room}: set another target in each half, then heal.`,
  half: (number: number) => `Half ${number}`,
  openHalf: "Open its page",
  serving: (pi: string) => `${pi} serves your page now.`,
  unplugged: (pi: string) => `${pi} lost its power.`,
  pluggedIn: (pi: string) => `${pi} has power, and starts from its data.`,
  wasCut: "The network was cut in two.",
  wasHealed: "The network is whole again.",
  agreed: (count: number, span: string) =>
    count === 1
      ? `After ${span}, the last Pi knew that it is alone.`
      : `${count === 2 ? "Both" : `All ${count}`} running Pis agreed after ${span}.`,
  halvesAgreed: (span: string) => `After ${span}, each half worked on its own.`,
  targetWon: (room: string, target: string) =>
    `${room}: the later target won. It is ${target} on every Pi.`,
  heaterLeft: "The lab's heater lost its Pi. The others wait a few seconds for it.",
  heaterTaken: (pi: string) => `${pi} took over the lab's heater.`,
};

const portuguese: typeof english = {
  recording: (file, span, end) =>
    `Esta demonstração reproduz a gravação “${file}”, deslocada ${span} para o presente. ` +
    `As horas do dia mantêm-se. Última leitura: ${end}.`,
  title: "Tente avariá-lo",
  help: "Estes Pis são programas reais. Desligue qualquer um, até o que serve esta página.",
  lastPi: "O último Pi fica ligado. Mantém o escritório sozinho.",
  unplug: "Desligar",
  plugIn: "Ligar",
  starting: "A iniciar …",
  cut: "Cortar a rede ao meio",
  heal: "Reparar a rede",
  log: "O que aconteceu",
  heaterNow: (pi) => `${pi} comanda o aquecedor do laboratório.`,
  withThermometer: "A sua metade tem o termómetro do laboratório.",
  withoutThermometer: "Não chega ao termómetro do laboratório.",
  isCut: "A rede está cortada ao meio",
  isRejoining: "As metades estão a juntar-se",
  bothHalves: (pi) => `Só a demonstração vê as duas metades. ${pi} vê a sua.`,
  chooseTargets: (room) => `${room}: escolha outra temperatura em cada metade e repare a rede.`,
  half: (number) => `Metade ${number}`,
  openHalf: "Abrir a página",
  serving: (pi) => `${pi} serve agora a sua página.`,
  unplugged: (pi) => `${pi} ficou sem energia.`,
  pluggedIn: (pi) => `${pi} tem energia e arranca com os seus dados.`,
  wasCut: "A rede foi cortada ao meio.",
  wasHealed: "A rede está inteira de novo.",
  agreed: (count, span) =>
    count === 1
      ? `Ao fim de ${span}, o último Pi soube que está sozinho.`
      : `Os ${count} Pis ligados ficaram de acordo ao fim de ${span}.`,
  halvesAgreed: (span) => `Ao fim de ${span}, cada metade funcionava por si.`,
  targetWon: (room, target) => `${room}: ganhou a última escolha. São ${target} em todos os Pis.`,
  heaterLeft: "O aquecedor perdeu o seu Pi. Os outros esperam uns segundos por ele.",
  heaterTaken: (pi) => `${pi} assumiu o aquecedor do laboratório.`,
};

/** The texts of the demo's controls. They are loaded with them. */
export function useDemoTexts(): typeof english {
  return useLocale().settings.language === "pt" ? portuguese : english;
}
