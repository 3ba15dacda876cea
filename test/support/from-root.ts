// .vscode/settings.json loads this before each test file. The editor starts a test in the file's
// own folder, but some tests read paths that are relative to the root of the repository.
import { ROOT } from "./repository.ts";

process.chdir(ROOT);
