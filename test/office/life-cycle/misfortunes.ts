// Lists the things that can go wrong while people edit an office.

import { MINUTE_MS, SECOND_MS } from "#base/time/time";
import type { MemoryPi } from "../../support/memory-office.ts";
import type { EditedOffice } from "./edited-office.ts";

/** Starts before an edit. It returns the function that waits for a while, and then ends it. */
type Start = (office: EditedOffice, pi: MemoryPi) => Promise<() => Promise<void>>;

export const MISFORTUNES = {
  "the plugs are away": async (office) => {
    const bringBack = office.hardware.takeAway();
    return async () => {
      await office.run(5 * SECOND_MS);
      bringBack();
    };
  },
  "the plugs miss a command": async (office) => {
    for (const plug of office.hardware.plugs.values()) plug.loseCommands = 1;
    return async () => {
      await office.run(SECOND_MS);
      for (const plug of office.hardware.plugs.values()) plug.loseCommands = 0;
    };
  },
  "a Pi is off": async (office, pi) => {
    const { dataDir } = pi.context.config;
    await office.wait(pi.stop());
    return async () => {
      await office.live(MINUTE_MS);
      await office.wait(pi.start(dataDir));
    };
  },
  "a Pi is cut off": async (office, pi) => {
    const others = office.pis.filter((other) => other !== pi);
    const heal = office.partition([pi], others);
    return async () => {
      await office.live(MINUTE_MS);
      heal();
    };
  },
} satisfies Record<string, Start>;

export type Misfortune = keyof typeof MISFORTUNES;
