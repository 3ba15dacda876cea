import { readFileSync } from "node:fs";
import { parse } from "yaml";
import { inRepository } from "../support/repository.ts";

export interface WorkflowStep {
  readonly run?: string;
  readonly uses?: string;
  readonly with?: {
    readonly name?: string;
    readonly "node-version"?: number;
    readonly "package-manager-cache"?: boolean;
  };
}

interface Job {
  readonly needs?: string;
  readonly steps: readonly WorkflowStep[];
}

const workflow = readFileSync(inRepository(".github/workflows/release.yml"), "utf8");

/** The jobs of the release workflow, by name. */
export const RELEASE_JOBS: Readonly<Record<string, Job>> = parse(workflow).jobs;
