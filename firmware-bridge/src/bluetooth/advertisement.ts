/** A packet that a Bluetooth device broadcasts. Anybody with a radio can forge it. */
export interface Advertisement {
  /** In lower case, such as `a4:c1:38:f0:0d:12`. */
  readonly address: string;
  /** In dBm. */
  readonly signal?: number | undefined;
  readonly name?: string | undefined;
  /** By 16-bit UUID. */
  readonly serviceData: ReadonlyMap<number, Uint8Array>;
  /** By company id. */
  readonly manufacturerData: ReadonlyMap<number, Uint8Array>;
}
