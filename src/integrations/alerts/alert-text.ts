// The messages about problems, in the office's language and degrees.

import type { TFunction } from "i18next";
import { groupBy } from "#base/group-by";
import type { Catalogues } from "#base/language/catalogues";
import { fromCelsius } from "#base/language/degrees";
import { Formats } from "#base/language/formats";
import type { LanguageCode } from "#base/language/languages";
import { textsIn } from "#base/language/translate";
import type { Problem } from "#base/problems/problem";
import type { ProblemType } from "#base/problems/problem-types";
import { problemSentence, withoutFullStop } from "#base/problems/sentence";
import { problemTitle } from "#office/alerts/shared/title";
import { labelOf } from "#office/rooms/identity/namesakes";
import type { IntegrationContext } from "../context.ts";
import { harmless } from "../notifier.ts";

const NAMES_MAX = 6;
const LINES_MAX = 10;

type Phrase = keyof Catalogues["alert-messages"];

/** The other types of a device say "working", and all the rest quote their title. */
const SOLVED = new Map<string, Phrase>([
  ["pi-offline", "contact"],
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
export interface EndedProblem extends Pick<Problem, "type" | "text" | "room" | "figures"> {
  readonly subject: Problem["subject"] | undefined;
  readonly isRemoved: boolean;
}

type Line = Pick<EndedProblem, "subject" | "room" | "text">;

export class AlertText {
  private readonly language: LanguageCode;
  private readonly t: TFunction<"alert-messages">;

  constructor(private readonly context: Pick<IntegrationContext, "config" | "services">) {
    this.language = context.config.office.language ?? "en";
    this.t = textsIn(this.language, "alert-messages");
  }

  alert(problems: readonly Problem[], heading: "alert" | "critical" | "reminder"): string {
    const { temperature_unit: unit, locale } = this.context.config.office;
    const formats = new Formats(this.language, locale);
    const degrees = (degC: number) => `${formats.number(fromCelsius(degC, unit), 1)} °${unit}`;

    const lines = problems.map((problem) => {
      // The line lists the names, so that Pis with the same problem can share a sentence.
      const unnamed = { ...problem, subject: undefined };
      const text = problemSentence(unnamed, this.language, { formats, degrees });
      return { ...problem, text };
    });
    return this.message(this.t(heading), lines);
  }

  solved(problems: readonly EndedProblem[]): string {
    const lines = problems.map((problem) => ({ ...problem, text: this.endOf(problem) }));
    return this.message(this.t("solved"), lines);
  }

  private endOf({ type, subject, text, figures, isRemoved }: EndedProblem): string {
    const { t, language } = this;
    if (type === "rule" && figures.say !== undefined) {
      return t(isRemoved ? "unwatched" : "over", { title: withoutFullStop(String(figures.say)) });
    }
    if (isRemoved || subject === undefined) return t("removed");
    if (type === "rule") return t("cleared");

    const usual = SOLVED.get(type) ?? (subject.kind === "device" ? "working" : undefined);
    if (usual !== undefined) return t(usual);
    return t("over", { title: problemTitle({ type, subject, text, figures }, language) });
  }

  /** One line for each different text, with the subjects that have it. */
  private message(heading: string, all: readonly Line[]): string {
    const { t } = this;
    const rooms = new Map(this.context.services.office.knownRooms().map((one) => [one.room, one]));
    const named = ({ subject, room }: Line) => {
      if (subject === undefined) return t("unknown");
      if (subject.kind === "office") return t("office");
      const isNamedAfterRoom = subject.kind === "room" || subject.kind === "calendar";
      if (room === "" || isNamedAfterRoom) return subject.name;
      return `${subject.name} (${labelOf(rooms.get(room) ?? { room })})`;
    };

    const lines = [...groupBy(all, ({ text }) => text)].map(([text, some]) => {
      const [floor, ...others] = new Set(some.map(({ room }) => rooms.get(room)?.floor));
      const isOneFloor = floor && others.length === 0 && some.length > 1;
      const names = this.shortened([...new Set(some.map(named))], NAMES_MAX).join(", ");
      return harmless(t(isOneFloor ? "lineOnFloor" : "line", { names, floor, text }));
    });
    const shown = this.shortened(lines, LINES_MAX);
    return [`${heading}:`, ...shown].join(lines.length > 1 ? "\n" : " ");
  }

  private shortened(items: readonly string[], most: number): readonly string[] {
    if (items.length <= most) return items;
    return [...items.slice(0, most - 1), this.t("more", { count: items.length - most + 1 })];
  }
}
