/** The observations, as a text for each subject, such as `room lab temperature`. */
export type Facts = Readonly<Record<string, string>>;

/** Returns a fault for each subject that isn't as expected. */
export function listDifferences(promise: string, actual: Facts, expected: Facts): string[] {
  return Object.keys({ ...actual, ...expected })
    .filter((key) => actual[key] !== expected[key])
    .map(
      (key) =>
        `${promise}: ${key} is ${actual[key] ?? "missing"}, but should be ${expected[key] ?? "missing"}`,
    );
}

/** Turns the values of an object into facts, whose subjects start with `prefix`. */
export function factsOf(prefix: string, values: object): Facts {
  const known = Object.entries(values).filter(([, value]) => value !== undefined && value !== null);
  return Object.fromEntries(
    known.map(([key, value]) => [`${prefix} ${key}`, JSON.stringify(value)]),
  );
}
