/** The API names this author where the recovery key has signed. The page translates it. */
export const RECOVERY_NAME = "the recovery key";
