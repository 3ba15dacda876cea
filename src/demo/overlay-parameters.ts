// Limits how many neighbours each Pi of a small demo has (its "active view" in HyParView). With the
// usual five neighbours, five Pis would all be connected to each other, and visitors would never
// see the overlay repair itself.

import { SECOND_MS } from "#base/time/time";
import { DEFAULT_PARAMETERS, type OverlayParameters } from "#mesh/protocol/overlay/parameters";

/**
 * Two neighbours would be too few. A Pi with only one neighbour left makes other Pis drop a
 * connection to accept it, so each repair would cause another.
 */
const NEIGHBOURS = 3;
/** Retry quickly, so that the last connection doesn't take a minute after a long partition ends. */
const RETRY_MS_MAX = 5 * SECOND_MS;

/** Returns the overlay's parameters for a demo with `piCount` Pis. */
export function demoParameters(piCount: number): OverlayParameters {
  // Four Pis can use up all their connections among themselves, so eight could form two islands.
  const couldFormTwoFullGroups = piCount >= 2 * (NEIGHBOURS + 1);
  if (couldFormTwoFullGroups) return DEFAULT_PARAMETERS;

  return {
    ...DEFAULT_PARAMETERS,
    activeMax: NEIGHBOURS,
    retryMsMax: RETRY_MS_MAX,
  };
}
