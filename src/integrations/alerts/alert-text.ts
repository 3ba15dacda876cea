// The messages about problems, in the office's language and degrees.

import { groupBy } from "#base/group-by";
import type { Problem } from "#base/problems/problem";
import type { ProblemType } from "#base/problems/problem-types";
import { problemSentence } from "#base/problems/sentence";
import { nameOfRoomKey } from "#base/text/room-name";
import { problemTitle } from "#office/alerts/shared/title";
import type { IntegrationContext } from "../context.ts";
import { harmless } from "../notifier.ts";

const NAMES_MAX = 6;
const LINES_MAX = 10;

const ENGLISH = {
  alert: "Needs attention",
  solved: "Solved",
  office: "The office",
  unknown: "A Pi or device",
  floor: "on floor",
  more: (count: number) => `and ${count} more`,
  removed: "removed from the office",
  over: "this is over",
  contact: "back in contact",
  network: "back on the network",
  working: "working again",
  battery: "the battery is fine again",
  broker: "the MQTT broker can be used again",
  calendar: "its calendar can be read again",
  thermostat: "its thermostat is no longer paused",
};

const PORTUGUESE: typeof ENGLISH = {
  alert: "Precisa de atenção",
  solved: "Resolvido",
  office: "O escritório",
  unknown: "Um Pi ou aparelho",
  floor: "no piso",
  more: (count) => `e mais ${count}`,
  removed: "já não faz parte do escritório",
  over: "isto terminou",
  contact: "de novo em contacto",
  network: "de novo na rede",
  working: "voltou a funcionar",
  battery: "a pilha voltou a estar boa",
  broker: "o broker MQTT voltou a funcionar",
  calendar: "o calendário voltou a ser lido",
  thermostat: "o termóstato já não está em pausa",
};

type Phrase = Exclude<keyof typeof ENGLISH, "more">;

/** The other types of a device say "working", and all the rest quote their title. */
const SOLVED = new Map<string, Phrase>([
  ["pi-lost", "contact"],
  ["pi-stopped", "contact"],
  ["host-missing", "network"],
  ["host-unwatched", "network"],
  ["battery-low", "battery"],
  ["broker-unreachable", "broker"],
  ["pi-without-broker", "broker"],
  ["calendar-failing", "calendar"],
  ["thermostat-paused", "thermostat"],
] satisfies [ProblemType, Phrase][]);

/** A problem that is over. Nobody may remember the name of a subject that was removed. */
export interface EndedProblem extends Pick<Problem, "type" | "text" | "room"> {
  readonly subject: Problem["subject"] | undefined;
  readonly isRemoved: boolean;
}

type Line = Pick<EndedProblem, "subject" | "room" | "text">;

export class AlertText {
  private readonly language: "en" | "pt";
  private readonly words: typeof ENGLISH;

  constructor(private readonly context: Pick<IntegrationContext, "config" | "services">) {
    this.language = context.config.office.language ?? "en";
    this.words = { en: ENGLISH, pt: PORTUGUESE }[this.language];
  }

  alert(problems: readonly Problem[]): string {
    const lines = problems.map((problem) => {
      const text = problemSentence(problem, this.language, (degC) => this.degrees(degC));
      return { ...problem, text };
    });
    return this.message(this.words.alert, lines);
  }

  solved(problems: readonly EndedProblem[]): string {
    const lines = problems.map((problem) => ({ ...problem, text: this.endOf(problem) }));
    return this.message(this.words.solved, lines);
  }

  private endOf({ type, subject, text, isRemoved }: EndedProblem): string {
    const { words, language } = this;
    if (isRemoved || subject === undefined) return words.removed;

    const usual = SOLVED.get(type) ?? (subject.kind === "device" ? "working" : undefined);
    if (usual !== undefined) return words[usual];
    return `${words.over}: "${problemTitle({ type, subject, text }, language)}"`;
  }

  private degrees(degC: number): string {
    const unit = this.context.config.office.degrees;
    const value = unit === "F" ? degC * 1.8 + 32 : degC;
    return `${Number(value.toFixed(1)).toLocaleString(this.language)} °${unit}`;
  }

  /** One line for each different text, with the subjects that have it. */
  private message(heading: string, all: readonly Line[]): string {
    const { words } = this;
    const rooms = new Map(this.context.services.office.rooms().map((one) => [one.room, one]));
    const named = ({ subject, room }: Line) => {
      if (subject === undefined) return words.unknown;
      if (subject.kind === "office") return words.office;
      const isNamedAfterRoom = subject.kind === "room" || subject.kind === "calendar";
      if (room === "" || isNamedAfterRoom) return subject.name;
      return `${subject.name} (${rooms.get(room)?.name ?? nameOfRoomKey(room)})`;
    };

    const lines = [...groupBy(all, ({ text }) => text)].map(([text, some]) => {
      const [floor, ...others] = new Set(some.map(({ room }) => rooms.get(room)?.floor));
      const isOneFloor = floor && others.length === 0 && some.length > 1;
      const where = isOneFloor ? `, ${words.floor} ${floor}` : "";
      const names = this.shortened([...new Set(some.map(named))], NAMES_MAX);
      return harmless(`${names.join(", ")}${where}: ${text}`);
    });
    const shown = this.shortened(lines, LINES_MAX);
    return [`${heading}:`, ...shown].join(lines.length > 1 ? "\n" : " ");
  }

  private shortened(items: readonly string[], most: number): readonly string[] {
    if (items.length <= most) return items;
    return [...items.slice(0, most - 1), this.words.more(items.length - most + 1)];
  }
}
