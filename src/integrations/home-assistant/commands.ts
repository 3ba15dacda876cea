// Validates and carries out the commands that arrive over MQTT to change targets, thermostats and
// actuators. Commands wait for the bridge's next update, and only the newest command on each topic
// is carried out.

import type { Result } from "#base/result";
import type { WriteRefusal } from "#base/service";
import { PRESETS } from "#config/shared/thermostat-modes";
import { BY_MQTT } from "#feature/author";
import type { FullRoomView } from "#office/rooms/views";
import type { NodeServices } from "../context.ts";
import type { BrokerMessage } from "./broker.ts";
import { type MqttAccess, targetKinds } from "./devices.ts";
import { MODES } from "./entities.ts";
import type { CommandTopic, Topics } from "./topics.ts";

/** The longest valid payload. This is enough for a number, "clear" or "none". */
const TEXT_LENGTH_MAX = 32;
/** The most writes per update, since each is synced to the SD card. Further commands wait. */
const WRITES_MAX = 8;
/** The most commands that can be waiting. Further commands are dropped. */
const WAITING_MAX = 256;
const CLEARING_WORDS: readonly string[] = ["none", "clear"];
const WORDS: Readonly<Record<"actuator" | "mode" | "preset", readonly string[]>> = {
  actuator: ["on", "off", "auto"],
  mode: Object.values(MODES),
  preset: [...PRESETS, "none"],
};

export interface CommandParts extends MqttAccess {
  readonly topics: Topics;
  readonly services: Pick<NodeServices, "targets" | "actuators" | "thermostats">;
  /** Logs why a command was refused. */
  readonly refuse: (reason: string) => void;
}

interface Command {
  readonly to: CommandTopic;
  /** The payload, trimmed and in lower case. */
  readonly word: string;
}

export class Commands {
  private readonly waiting = new Map<string, Command>();

  constructor(private readonly parts: CommandParts) {}

  /** The topic filters to subscribe to, for all commands that the settings allow. */
  get filters(): readonly string[] {
    const { topics, targets, actuators } = this.parts;
    const filterFor = (what: "target" | "actuator" | "thermostat") =>
      topics.command("+", what, "+");
    return [
      ...(targets === "write" ? [filterFor("target"), filterFor("thermostat")] : []),
      ...(actuators === "write" ? [filterFor("actuator")] : []),
    ];
  }

  get isWaiting(): boolean {
    return this.waiting.size > 0;
  }

  receive({ topic, text, published }: BrokerMessage): void {
    const { topics, refuse } = this.parts;
    const to = topics.parseCommand(topic);
    if (to === undefined || !this.isAllowed(to)) return;

    // A retained command would be repeated with every new connection.
    if (published === "retained")
      return refuse("retained commands are ignored. Publish the command without the retain flag");

    const word = text.length > TEXT_LENGTH_MAX ? "" : text.trim().toLowerCase();
    const mistake = findMistake(to, word);
    if (mistake !== undefined) return refuse(mistake);

    // Move the command to the end of the queue. Order matters, because a preset and a target
    // override each other.
    this.waiting.delete(topic);
    if (this.waiting.size < WAITING_MAX) this.waiting.set(topic, { to, word });
  }

  forget(): void {
    this.waiting.clear();
  }

  /** Carries out the commands for known rooms. */
  apply(rooms: readonly FullRoomView[]): void {
    let written = 0;
    for (const [topic, command] of this.waiting) {
      if (written >= WRITES_MAX) break;
      this.waiting.delete(topic);
      const result = this.write(command, rooms);
      if (result?.ok === true) written += 1;
      if (result?.ok === false) this.parts.refuse(result.error.detail);
    }
  }

  private isAllowed({ type }: CommandTopic): boolean {
    const { targets, actuators } = this.parts;
    return (type === "actuator" ? actuators : targets) === "write";
  }

  /** Stores the change that a command asks for. Returns undefined if nothing is to be written. */
  private write(
    { to, word }: Command,
    rooms: readonly FullRoomView[],
  ): Result<unknown, WriteRefusal> | undefined {
    const { targets, actuators, thermostats } = this.parts.services;
    const { room } = to;
    if (to.type === "actuator") {
      const state = word === "auto" || word === "on" ? word : "off";
      return actuators.switch(room, to.actuator, { state });
    }

    if (to.type !== "target") {
      const mode = findKeyByValue(MODES, word);
      const preset = PRESETS.find((name) => name === word) ?? "schedule";
      return thermostats.set(room, mode === undefined ? { preset } : { mode }, BY_MQTT);
    }

    const { kind } = to;
    const view = rooms.find((candidate) => candidate.room === room);
    if (view === undefined || !targetKinds(view).includes(kind)) {
      this.parts.refuse(`the room "${room}" doesn't support a ${kind} target`);
      return undefined;
    }

    const current = targets.get(room, kind);
    const value = parseTarget(word);
    const isSame = current?.value === value && (current?.concurrent.length ?? 0) === 0;
    // A thermostat's target ends at midnight, so the same number can be a new command.
    if (isSame && (kind !== "temperature" || thermostats.of(room) === undefined)) return undefined;
    return targets.set(room, kind, value ?? null, BY_MQTT);
  }
}

/** Returns the reason why a command's payload is invalid, or undefined if it is valid. */
function findMistake({ type }: CommandTopic, word: string): string | undefined {
  if (type !== "target") {
    return WORDS[type].includes(word)
      ? undefined
      : `the value must be one of ${WORDS[type].join(", ")}`;
  }

  const isValue = word !== "" && (CLEARING_WORDS.includes(word) || Number.isFinite(Number(word)));
  return isValue ? undefined : 'the value must be a number or "none"';
}

/**
 * Parses a target, or returns undefined if the command clears it. Two decimal places are enough to
 * preserve a value that was converted from °F.
 */
function parseTarget(word: string): number | undefined {
  return CLEARING_WORDS.includes(word) ? undefined : Number(Number(word).toFixed(2));
}

/** Translates one of Home Assistant's terms back into ours. */
function findKeyByValue<Key extends string>(words: Readonly<Record<Key, string>>, word: string) {
  return (Object.keys(words) as Key[]).find((key) => words[key] === word);
}
