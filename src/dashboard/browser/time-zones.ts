// The time zones that the dashboard offers in its forms.

/**
 * Lists the time zones to choose from, beginning with the selected one. Older browsers, such as
 * Safari before 15.4, can't list all zones, so they only offer that zone, UTC and their own.
 */
export function listTimeZones(selected: string | undefined): string[] {
  const intl: typeof Intl & { supportedValuesOf?(key: "timeZone"): string[] } = Intl;
  const known = intl.supportedValuesOf?.("timeZone") ?? [
    new Intl.DateTimeFormat().resolvedOptions().timeZone,
  ];
  return [...new Set([selected || "UTC", "UTC", ...known])];
}
