/** Refuses a run whose history could not be checked, instead of leaving it undecided after hours. */
import { getHeapStatistics } from 'node:v8';
import { memoryPerByte } from '../formats/history/read-history.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { playableScenarios } from '../formats/plan/scenario/plan-scenarios.ts';
import { mebibyte } from '../os/limits/machine.ts';
import { usage } from '../support/lab-error.ts';
import { sum } from '../support/sum.ts';

/** In the history's file, an operation has two lines, and each node has ten statuses a second. */
const fileBytes = { perOperation: 300, perNodeSecond: 5_000 };
/** The lab's clients cannot send more, whatever the plan's rate. */
const rateMax = 10_000;
/** Scenarios wait for restarts and elections, so the history is about this many times as long as planned. */
const scenarioStretch = 1.5;

/** @throws LabError `usage` if the history of the planned run would need more than the heap */
export function requireHistoryFits(plan: Plan, heapBytes = getHeapStatistics().heap_size_limit): void {
  const seconds = expectedMs(plan) / 1_000;
  const operations = seconds * Math.min(plan.workload.rate, rateMax);
  const neededBytes =
    memoryPerByte *
    (operations * fileBytes.perOperation + seconds * plan.voters.length * fileBytes.perNodeSecond);
  if (neededBytes <= heapBytes) return;
  const needed = Math.ceil(neededBytes / mebibyte);
  throw usage(
    `Checking this run would take about ${needed} MiB of memory, but the lab's heap has ${Math.floor(heapBytes / mebibyte)} MiB. Shorten the run or lower its rate; "test --for 3h" tests for as long in short runs. If the machine has that much memory, you can also set NODE_OPTIONS=--max-old-space-size=${needed}`,
  );
}

function expectedMs(plan: Plan): number {
  const actions = playableScenarios(plan).flatMap((scenario) => scenario.actions);
  if (actions.length === 0) return plan.durationMs;
  const sleepsMs = sum(actions.map((action) => (action.kind === 'sleep' ? action.ms : 0)));
  return Math.max(scenarioStretch * plan.durationMs, sleepsMs);
}
