import { KINDS, type Kind, UNITS, unitOf } from "#base/readings/kind";
import { ENGLISH_KINDS } from "#base/readings/kinds-english";
import { PORTUGUESE_KINDS } from "#base/readings/kinds-portuguese";
import type { Switched } from "#base/readings/output";
import type { ThermostatState } from "#base/readings/thermostat";
import { HOUR_MS, MINUTE_MS, type Millis, SECOND_MS } from "#base/time/time";

/** Why an output is on or off. */
export type Reason =
  | { readonly type: "by-hand"; readonly who: string }
  /** Somebody has switched the device itself, or its protection has. */
  | { readonly type: "at-device" | "tripped" }
  /** A value is out of bounds, or back in them. `limit` is where the rule begins to apply. */
  | {
      readonly type: "beyond" | "within";
      readonly kind: Kind;
      readonly value: number;
      readonly limit: number;
      readonly target?: number;
    }
  /** A heater is on by hand, but its room has reached `limit`. */
  | {
      readonly type: "too-warm";
      readonly kind: Kind;
      readonly value: number;
      readonly limit: number;
    }
  /** A heater or cooler follows its thermostat. `aim` is the reason for the target. */
  | {
      readonly type: "thermostat";
      readonly aim: ThermostatState;
      readonly kind: Kind;
      readonly value: number;
      readonly target: number;
    }
  | { readonly type: "valve" | "unit"; readonly kind: Kind; readonly target: number }
  | { readonly type: "window" | "thermostat-off" | "other-mode" | "not-needed" | "left-alone" }
  | { readonly type: "needed"; readonly room: string }
  /** Heating waits for cooling to end, or the other way round. */
  | { readonly type: "opposite" | "opposite-unknown" | "changeover" }
  /** Out of bounds, but not for long enough yet. */
  | { readonly type: "waiting" | "frost"; readonly kind: Kind; readonly value: number }
  /** A rule without limits applies. */
  | { readonly type: "rule" }
  | { readonly type: "hours" | "occupied" | "empty" | "no-clock" | "no-occupancy" | "no-rule" }
  | {
      readonly type: "no-target" | "no-reading" | "stale" | "simulated";
      readonly kind: Kind;
    }
  | { readonly type: "longest-run"; readonly runMs: Millis }
  | { readonly type: "shortest-run" | "shortest-pause" | "limited"; readonly spanMs: Millis }
  /** Only in views: the Pi of the output is silent, or was asked and has not answered yet. */
  | { readonly type: "offline" | "asked"; readonly node: string };

/** How to write the parts of a reason, for example in °F. */
export interface ReasonFormat {
  quantity(kind: Kind, value: number): string;
  span(spanMs: Millis): string;
  /** When a person's request ends. */
  readonly until?: string | undefined;
}

type SentenceName = Exclude<Reason["type"], "by-hand" | "beyond" | "within" | "thermostat">;
type Detail = "target" | "limit" | "saving" | "early" | "by-hand-on" | "by-hand-off" | "until";
/** For the kinds whose value is yes or no. */
type YesOrNo = `${"motion" | "contact"}-${"yes" | "no"}`;
/** The parts in braces are replaced. */
type Sentences = Readonly<Record<SentenceName | Detail | YesOrNo, string>>;

const ENGLISH: Sentences = {
  "by-hand-on": "{who} switched it on.",
  "by-hand-off": "{who} switched it off.",
  "at-device": "Somebody switched it at the device, or with another app.",
  "too-warm": "The {kind} is {value}, and heating by hand stops at {limit}.",
  tripped: "Its protection has switched it off. It stays off until somebody switches it on.",
  until: "Automatic again at {until}.",
  target: "The {kind} is {value}, and the target is {target}.",
  saving: "The {kind} is {value}, and the room is saving at {target}.",
  early: "The {kind} is {value}, and should be {target} when work begins.",
  frost: "The {kind} is {value}, so the room is protected from frost.",
  valve: "The room is to keep {target}. The valve opens and closes by itself.",
  unit: "The room is to keep {target}. The air conditioner regulates itself.",
  "left-alone": "It follows its remote until somebody turns the thermostat on.",
  window: "A window is open.",
  "thermostat-off": "The thermostat of the room is off.",
  "other-mode": "The mode of the thermostat does not use it.",
  needed: "The room {room} needs it.",
  "not-needed": "None of its rooms needs it.",
  opposite: "Heating and cooling never run together, and the other one has its turn.",
  "opposite-unknown": "Heating and cooling never run together, and the other one is out of reach.",
  changeover: "It starts in half a minute, when it is sure that nothing works against it.",
  limit: "The {kind} is {value}, and the limit is {limit}.",
  "motion-yes": "There is motion.",
  "motion-no": "There is no motion.",
  "contact-yes": "All doors and windows are closed.",
  "contact-no": "A door or window is open.",
  waiting: "The {kind} is {value}, but not for long enough yet.",
  rule: "A rule of the office switches it on now.",
  hours: "It is outside the hours of its rule.",
  occupied: "Somebody is in the room.",
  empty: "Nobody is in the room.",
  "no-clock": "Its rule depends on the hour, and the clock of its Pi was never set.",
  "no-occupancy": "Its rule depends on people, and no sensor shows if somebody is in the room.",
  "no-rule": "Nobody has switched it, and there is no rule for it.",
  "no-target": "The room has no target for {kind}.",
  "no-reading": "The room has no sensor for {kind}.",
  stale: "The last value for {kind} is too old.",
  simulated: "The {kind} is only simulated.",
  "longest-run": "It may be on for {span} at most.",
  "shortest-run": "It stays on for at least {span}.",
  "shortest-pause": "It stays off for at least {span}.",
  limited: "The room got no warmer, so it stays off for {span} after each run.",
  offline: "{node}, which switches it, is offline.",
  asked: "{node}, which switches it, has not answered yet.",
};

const PORTUGUESE: Sentences = {
  "by-hand-on": "Quem ligou: {who}.",
  "by-hand-off": "Quem desligou: {who}.",
  "at-device": "Alguém usou o botão do aparelho, ou outra aplicação.",
  "too-warm": "{kind}: {value}. O aquecimento manual para aos {limit}.",
  tripped: "A proteção do aparelho disparou. Fica desligado até que alguém o ligue.",
  until: "Volta a automático às {until}.",
  target: "{kind}: {value}. Valor pretendido: {target}.",
  saving: "{kind}: {value}. A sala está a poupar, a {target}.",
  early: "{kind}: {value}. Deve chegar a {target} no início do trabalho.",
  frost: "{kind}: {value}. A sala está a ser protegida do gelo.",
  valve: "A sala deve manter {target}. A válvula abre e fecha sozinha.",
  unit: "A sala deve manter {target}. O ar condicionado regula-se sozinho.",
  "left-alone": "Segue o comando até que alguém ligue o termóstato.",
  window: "Há uma janela aberta.",
  "thermostat-off": "O termóstato da sala está desligado.",
  "other-mode": "O modo do termóstato não usa este aparelho.",
  needed: "Uma sala precisa dele: {room}.",
  "not-needed": "Nenhuma das salas precisa dele.",
  opposite: "Nunca se aquece e arrefece ao mesmo tempo, e é a vez do outro aparelho.",
  "opposite-unknown": "Nunca se aquece e arrefece ao mesmo tempo, e o outro aparelho não responde.",
  changeover: "Liga dentro de meio minuto, quando for certo que nada trabalha contra ele.",
  limit: "{kind}: {value}. Limite: {limit}.",
  "motion-yes": "Há movimento.",
  "motion-no": "Não há movimento.",
  "contact-yes": "Todas as portas e janelas estão fechadas.",
  "contact-no": "Há uma porta ou janela aberta.",
  waiting: "{kind}: {value}, mas ainda há pouco tempo.",
  rule: "Uma regra do escritório manda ligar agora.",
  hours: "Está fora do horário da regra.",
  occupied: "Está alguém na sala.",
  empty: "Não está ninguém na sala.",
  "no-clock": "A regra depende da hora, e o relógio do Pi nunca foi acertado.",
  "no-occupancy":
    "A regra depende de haver pessoas, e nenhum sensor mostra se está alguém na sala.",
  "no-rule": "Ninguém ligou, e não há nenhuma regra.",
  "no-target": "A sala não tem valor pretendido: {kind}.",
  "no-reading": "A sala não tem sensor: {kind}.",
  stale: "O último valor é demasiado antigo: {kind}.",
  simulated: "O valor é só simulado: {kind}.",
  "longest-run": "Tempo máximo de funcionamento: {span}.",
  "shortest-run": "Tempo mínimo de funcionamento: {span}.",
  "shortest-pause": "Pausa mínima: {span}.",
  limited: "A sala não aqueceu, por isso faz uma pausa de {span} depois de funcionar.",
  offline: "O Pi que controla este aparelho está offline: {node}.",
  asked: "O Pi que controla este aparelho ainda não respondeu: {node}.",
};
const LANGUAGES = {
  en: { sentences: ENGLISH, kinds: ENGLISH_KINDS },
  pt: { sentences: PORTUGUESE, kinds: PORTUGUESE_KINDS },
};

/** Says in one sentence why an output is on or off. */
export function explainReason(
  reason: Reason,
  state: Switched,
  language: keyof typeof LANGUAGES,
  format: ReasonFormat,
): string {
  const { sentences, kinds } = LANGUAGES[language];
  const parts: Readonly<Record<string, string>> = {
    until: format.until ?? "",
    ...("who" in reason && { who: reason.who }),
    ...("node" in reason && { node: reason.node }),
    ...("room" in reason && { room: reason.room }),
    ...("kind" in reason && { kind: kinds[reason.kind].name }),
    ...("value" in reason && { value: format.quantity(reason.kind, reason.value) }),
    ...("limit" in reason && { limit: format.quantity(reason.kind, reason.limit) }),
    ...("target" in reason && { target: format.quantity(reason.kind, reason.target) }),
    ...("runMs" in reason && { span: format.span(reason.runMs) }),
    ...("spanMs" in reason && { span: format.span(reason.spanMs) }),
  };
  const isUntil = format.until !== undefined;
  const sentence = `${sentences[nameOf(reason, state)]}${isUntil ? ` ${sentences.until}` : ""}`;
  const text = sentence.replace(/\{(\w+)\}/g, (_, part: string) => parts[part] ?? "");
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** The sentence of the API. `degrees` writes a temperature in another way, for example in °F. */
export function explainInEnglish(
  reason: Reason,
  state: Switched,
  degrees?: (degC: number) => string,
): string {
  const quantity = (kind: Kind, value: number) => {
    if (degrees && unitOf(kind) === "degC") return degrees(value);
    const text = String(Number(value.toFixed(KINDS[kind].decimals)));
    return `${text} ${UNITS[unitOf(kind)].symbol}`.trim();
  };
  return explainReason(reason, state, "en", { quantity, span });
}

/** "4 h", "5 min" */
function span(spanMs: Millis): string {
  if (spanMs >= HOUR_MS && spanMs % HOUR_MS === 0) return `${spanMs / HOUR_MS} h`;
  if (spanMs >= MINUTE_MS) return `${Math.round(spanMs / MINUTE_MS)} min`;
  return `${Math.round(spanMs / SECOND_MS)} s`;
}

function nameOf(reason: Reason, state: Switched): keyof Sentences {
  if (reason.type === "by-hand") return `by-hand-${state}`;
  if (reason.type === "thermostat") {
    return reason.aim === "saving" || reason.aim === "early" ? reason.aim : "target";
  }
  if (reason.type !== "beyond" && reason.type !== "within") return reason.type;
  if (reason.kind === "motion" || reason.kind === "contact") {
    return `${reason.kind}-${reason.value > 0 ? "yes" : "no"}`;
  }
  return reason.target === undefined ? "limit" : "target";
}
