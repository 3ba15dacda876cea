// Loads the optional native packages that access hardware, such as `i2c-bus` and `onoff`.

import { isNotBuilt } from "#base/native-failure";
import { diagnose } from "#base/problems/diagnoses";
import { DiagnosisError } from "#base/problems/diagnosis";

/**
 * Returns the result of `load`. If the package is missing, or was built for another version of
 * Node.js, it throws a one-line message that says what to do.
 */
export async function nativeModule<T>(name: string, load: () => Promise<T>): Promise<T> {
  try {
    return await load();
  } catch (error) {
    const { code } = error as { readonly code?: string };
    const isMissing = code === "ERR_MODULE_NOT_FOUND" || code === "MODULE_NOT_FOUND";
    if (!isMissing && !isNotBuilt(error)) throw error;

    throw new DiagnosisError(diagnose("module-not-compiled", { name }));
  }
}
