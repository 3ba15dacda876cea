// Writes the text of alert notifications, and of the all-clears that follow when a problem ends. It
// uses the office's language and temperature unit.
//
// A problem's "subject" is the thing that has the problem, such as a Pi, a device or a room.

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
import { sanitiseLine } from "../notifier.ts";

const NAMES_PER_LINE_MAX = 6;
const LINES_MAX = 10;

type Phrase = keyof Catalogues["alert-messages"];

/**
 * The all-clear phrase for each type of problem. Any other problem of a device uses "working", and
 * the remaining problems quote their title.
 */
const ALL_CLEAR_PHRASES = new Map<string, Phrase>([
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

/** A problem that has ended. `subject` is undefined if it was removed and its name is unknown. */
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

  /** Returns the message that announces these problems. */
  alert(problems: readonly Problem[], heading: "alert" | "critical" | "reminder"): string {
    const { temperature_unit: unit, locale } = this.context.config.office;
    const formats = new Formats(this.language, locale);
    const degrees = (degC: number) => `${formats.number(fromCelsius(degC, unit), 1)} °${unit}`;

    const lines = problems.map((problem) => {
      // Leave the name out of the sentence, so that subjects with the same problem can share a
      // line.
      const unnamed = { ...problem, subject: undefined };
      const text = problemSentence(unnamed, this.language, { formats, degrees });
      return { ...problem, text };
    });
    return this.buildMessage(this.t(heading), lines);
  }

  /** Returns the all-clear message for these problems. */
  solved(problems: readonly EndedProblem[]): string {
    const lines = problems.map((problem) => ({
      ...problem,
      text: this.describeResolution(problem),
    }));
    return this.buildMessage(this.t("solved"), lines);
  }

  private describeResolution({ type, subject, text, figures, isRemoved }: EndedProblem): string {
    const { t, language } = this;

    // `figures` holds a problem's details. For a rule, `say` is its message, such as "Open a
    // window."
    if (type === "rule" && figures.say !== undefined) {
      return t(isRemoved ? "unwatched" : "over", { title: withoutFullStop(String(figures.say)) });
    }
    if (isRemoved || subject === undefined) return t("removed");
    if (type === "rule") return t("cleared");

    const phrase =
      ALL_CLEAR_PHRASES.get(type) ?? (subject.kind === "device" ? "working" : undefined);
    if (phrase !== undefined) return t(phrase);
    return t("over", { title: problemTitle({ type, subject, text, figures }, language) });
  }

  /** Builds a message with one line for each distinct text, which names all affected subjects. */
  private buildMessage(heading: string, items: readonly Line[]): string {
    const { t } = this;
    const rooms = new Map(
      this.context.services.office.knownRooms().map((known) => [known.room, known]),
    );
    const nameSubject = ({ subject, room }: Line) => {
      if (subject === undefined) return t("unknown");
      if (subject.kind === "office") return t("office");
      const isNamedAfterRoom = subject.kind === "room" || subject.kind === "calendar";
      if (room === "" || isNamedAfterRoom) return subject.name;
      return `${subject.name} (${labelOf(rooms.get(room) ?? { room })})`;
    };

    const lines = [...groupBy(items, ({ text }) => text)].map(([text, group]) => {
      const [floor, ...others] = new Set(group.map(({ room }) => rooms.get(room)?.floor));
      const isOneFloor = floor && others.length === 0 && group.length > 1;
      const names = this.truncate([...new Set(group.map(nameSubject))], NAMES_PER_LINE_MAX).join(
        ", ",
      );
      return sanitiseLine(t(isOneFloor ? "lineOnFloor" : "line", { names, floor, text }));
    });

    const shown = this.truncate(lines, LINES_MAX);
    return [`${heading}:`, ...shown].join(lines.length > 1 ? "\n" : " ");
  }

  /** Limits a list to `maxLength` items. If it is too long, the last item counts the rest. */
  private truncate(items: readonly string[], maxLength: number): readonly string[] {
    if (items.length <= maxLength) return items;
    return [
      ...items.slice(0, maxLength - 1),
      this.t("more", { count: items.length - maxLength + 1 }),
    ];
  }
}
