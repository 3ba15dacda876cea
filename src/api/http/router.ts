import type { FeatureContext } from "../../feature/feature.ts";
import type { Operation } from "../../feature/operation.ts";

/** An operation with its running feature. */
export interface Route {
  readonly operation: Operation;
  readonly feature: unknown;
}

export type PathParams = Readonly<Record<string, string>>;

type Match =
  | { readonly found: "route"; readonly route: Route; readonly params: PathParams }
  | { readonly found: "path"; readonly allow: readonly string[] }
  | { readonly found: "nothing" };

/** Finds the route for a method and a path; a route for GET also answers HEAD. */
export type Router = (method: string, path: string) => Match;

/** The routes of all features. A later feature can replace an operation of an earlier one. */
export function routesOf(features: FeatureContext["features"]): readonly Route[] {
  const routes = new Map<string, Route>();
  for (const [{ operations = [] }, feature] of features) {
    for (const one of operations)
      routes.set(`${one.method} ${one.path}`, { operation: one, feature });
  }
  return [...routes.values()];
}

export function createRouter(routes: readonly Route[]): Router {
  const table = routes.map((route) => ({ route, segments: route.operation.path.split("/") }));
  return (method, path) => {
    const segments = path.split("/");
    const allow: string[] = [];
    for (const { route, segments: pattern } of table) {
      const params = matchSegments(pattern, segments);
      if (params === undefined) continue;
      const own = route.operation.method;
      const methods = own === "GET" ? ["GET", "HEAD"] : [own];
      if (methods.includes(method)) return { found: "route", route, params };
      allow.push(...methods);
    }
    return allow.length > 0 ? { found: "path", allow } : { found: "nothing" };
  };
}

/**
 * Matches a path with a pattern such as `/v1/rooms/{room}`, and returns the parts in braces.
 * Both are split at their slashes. Undefined if it does not match.
 */
function matchSegments(
  pattern: readonly string[],
  segments: readonly string[],
): PathParams | undefined {
  if (pattern.length !== segments.length) return undefined;
  const params: Record<string, string> = {};
  for (const [at, wanted] of pattern.entries()) {
    const segment = segments[at] ?? "";
    const name = /^\{(\w+)\}$/.exec(wanted)?.[1];
    if (name === undefined) {
      if (wanted !== segment) return undefined;
      continue;
    }
    const text = decoded(segment);
    if (text === undefined || text === "") return undefined;
    params[name] = text;
  }
  return params;
}

function decoded(segment: string): string | undefined {
  try {
    return decodeURIComponent(segment);
  } catch {
    return undefined;
  }
}
