// Reads what a line says about its values: when they were measured, and whether that failed.

import { ok, type Result } from "../../result.ts";
import type { Values } from "../../settings/values.ts";
import type { Millis } from "../../time/time.ts";
import { isNoValue } from "../parse-value.ts";
import type { LineField } from "./fields.ts";
import { type LineError, refuse } from "./line-error.ts";
import { readTimes, TIME_LABEL } from "./line-time.ts";

const ERROR_LABEL = /^(sensor_?)?(err|errors?|fault)(_?(code|msg|message))?$/i;
const NO_ERROR = /^(0|false|no|ok|success|no[ _]error)$/i;

export function isRemark(label: string): boolean {
  return TIME_LABEL.test(label) || ERROR_LABEL.test(label);
}

/** Returns the field `at` for the values at `paths`. Remarks about other objects don't count. */
export function readRemarks(
  fields: readonly LineField[],
  paths: readonly LineField["path"][],
  nowWallMs: Millis,
): Result<Values, LineError> {
  const findTexts = (label: RegExp) =>
    fields.flatMap(({ path, text }) => {
      const depth = path.findIndex((one) => label.test(one));
      if (depth < 0) return [];

      const outer = path.slice(0, depth);
      return paths.some((one) => outer.every((key, at) => key === one[at])) ? text : [];
    });

  const error = findTexts(ERROR_LABEL).find((text) => !isNoValue(text) && !NO_ERROR.test(text));
  if (error !== undefined) return refuse("line-reports-error", error);

  const time = readTimes(findTexts(TIME_LABEL), nowWallMs);
  return time.ok ? ok({ at: time.value }) : time;
}
