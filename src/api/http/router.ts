// Collects the operations of all features as API routes. Fastify routes the requests that arrive
// over HTTP, and `findOperation` does the same for calls from within this process.

import FindMyWay, { type HTTPMethod } from "find-my-way";
import { oncePer } from "#base/once-per";
import type { FeatureContext } from "#feature/feature";
import { type Operation, Refused } from "#feature/operation";

/** An operation, together with the running feature that it belongs to. */
export interface Route {
  readonly operation: Operation;
  readonly feature: unknown;
}

export type PathParams = Readonly<Record<string, string>>;

/**
 * Turns off the router's length limit for path parameters. The operation's schema checks the length
 * instead, because it can explain what is wrong.
 */
export const ROUTER_OPTIONS = { maxParamLength: Number.MAX_SAFE_INTEGER };

/** Returns the routes of all features. If two features define the same route, the later wins. */
export function routesOf(features: FeatureContext["features"]): readonly Route[] {
  const routes = new Map<string, Route>();
  // Each entry pairs a feature's declaration with its running instance.
  for (const [{ operations = [] }, feature] of features) {
    for (const operation of operations)
      routes.set(`${operation.method} ${operation.path}`, { operation, feature });
  }
  return [...routes.values()];
}

/** Returns the path in Fastify's syntax: `/v1/rooms/{room}` becomes `/v1/rooms/:room`. */
export function patternOf({ path }: Operation): string {
  return path.replaceAll(/\{(\w+)\}/g, ":$1");
}

export function queryOf(url: string): URLSearchParams {
  return new URLSearchParams(url.replace(/^[^?]*/, ""));
}

/** Finds the operation for a call from within this process. Throws `Refused` if there is none. */
export function findOperation(features: FeatureContext["features"], method: string, url: string) {
  const found = routerOf(features).find(method as HTTPMethod, url);
  if (found === null) throw new Refused(404, `The API has no operation for ${method} ${url}.`);
  return { route: found.store as Route, params: found.params as PathParams, query: queryOf(url) };
}

/** Builds a router once for each set of features, with the library that Fastify uses too. */
const routerOf = oncePer((features: FeatureContext["features"]) => {
  const router = FindMyWay(ROUTER_OPTIONS);
  for (const route of routesOf(features)) {
    // The handler is never called. We only need `route`, which `find` returns as `store`.
    router.on(route.operation.method as HTTPMethod, patternOf(route.operation), () => {}, route);
  }
  return router;
});
