// Manages the lifetime of device drivers, for both sensors and actuators.

import type { Fault } from "#base/problems/fault";
import { faultOfError } from "#base/problems/fault-error";

/** Opens and closes a driver of type `T`. In the settings `C`, `name` is the device's ID. */
interface Opener<C, T> {
  /** If this rejects, the error is reported as the device's problem. */
  open(config: C): Promise<T>;
  /** Never rejects. */
  close(opened: T): Promise<void>;
}

/** Keeps one driver open for each device in a list, and opens it again if its settings change. */
export class OpenDevices<C extends { readonly name: string }, T> {
  /** The open drivers, by device ID. */
  readonly opened = new Map<string, T>();
  /**
   * The reason why each failed device couldn't be opened. It is only retried if its settings
   * change.
   */
  readonly failures = new Map<string, Fault>();
  /** Resolves once the open drivers match the last list that was passed to `follow`. */
  settled: Promise<void> = Promise.resolve();
  /** The settings with which each device was opened, as JSON. */
  private readonly settings = new Map<string, string>();
  private wanted: readonly C[] = [];
  private readonly opener: Opener<C, T>;

  constructor(opener: Opener<C, T>) {
    this.opener = opener;
  }

  /** Opens and closes drivers to match `configs`. An empty list closes all. Never rejects. */
  follow(configs: readonly C[]): Promise<void> {
    this.wanted = configs;
    this.settled = this.settled.then(() => this.reconcile());
    return this.settled;
  }

  private async reconcile(): Promise<void> {
    const { opened, failures, settings, opener, wanted } = this;
    const next = new Map(wanted.map((config) => [config.name, JSON.stringify(config)]));
    const removedOrChanged = [...settings].filter(([id, json]) => next.get(id) !== json);

    // Closing comes first, because a new device may need the same pin.
    await Promise.all(
      removedOrChanged.map(([id]) => {
        const driver = opened.get(id);
        for (const map of [opened, failures, settings]) map.delete(id);
        return driver && opener.close(driver);
      }),
    );

    for (const config of wanted.filter(({ name }) => !settings.has(name))) {
      const id = config.name;
      settings.set(id, next.get(id) ?? "");
      try {
        opened.set(id, await opener.open(config));
      } catch (error) {
        failures.set(id, faultOfError(error));
      }
    }
  }
}
