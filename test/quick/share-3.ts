import { runShare } from "../runner/quick-share.ts";

runShare(3);
