// Reads the "remarks" of a line: the fields that hold a timestamp or an error instead of a
// measurement, such as `time` and `error` in {"temp":21,"time":1774362600,"error":0}.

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

/**
 * Returns `{ at }`, the time at which the values at `paths` were measured. Fails if the line
 * reports an error for them.
 *
 * A remark only applies to values within the object that contains it. In
 * {"a":{"temp":21,"error":1},"b":{"temp":22}}, the error affects the path ["a", "temp"], but not
 * ["b", "temp"].
 */
export function readRemarks(
  fields: readonly LineField[],
  paths: readonly LineField["path"][],
  nowWallMs: Millis,
): Result<Values, LineError> {
  const findTexts = (label: RegExp) =>
    fields.flatMap(({ path, text }) => {
      const depth = path.findIndex((key) => label.test(key));
      if (depth < 0) return [];

      const parentPath = path.slice(0, depth);
      const applies = paths.some((valuePath) =>
        parentPath.every((key, index) => key === valuePath[index]),
      );
      return applies ? [text] : [];
    });

  const error = findTexts(ERROR_LABEL).find((text) => !isNoValue(text) && !NO_ERROR.test(text));
  if (error !== undefined) return refuse("line-reports-error", error);

  const time = readTimes(findTexts(TIME_LABEL), nowWallMs);
  return time.ok ? ok({ at: time.value }) : time;
}
