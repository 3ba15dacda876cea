// The process of one simulation. Its argument is a trial as JSON, and it prints the result as JSON.
import {
  type FailureTrial,
  measureFailure,
  measureTree,
  type TreeTrial,
} from "#test/simulator/scale/experiments";

const trial = JSON.parse(process.argv[2] ?? "") as FailureTrial | TreeTrial;
console.log(JSON.stringify("failed" in trial ? measureFailure(trial) : measureTree(trial)));
