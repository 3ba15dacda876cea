import { mock, type TestContext } from "node:test";
import { serveLarge } from "#test/dashboard/large-office";

/** How much slower a cheap phone or a Pi's own browser is. */
export const SLOWDOWN = 4;

/** Serves the dashboard of an office with this many rooms, and returns its URL. */
export async function serveRooms(count: number): Promise<string> {
  // A section needs no clean-up, because it has its own process and temporary folder.
  const context: Partial<TestContext> = { mock, after: () => {} };
  const { url } = await serveLarge(context as TestContext, count);
  return url;
}
