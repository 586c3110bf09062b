/** Prepares a run for a user's test, with the same run folder, cluster and checks as on the command line. */
import { relative } from 'node:path';
import { requireSize } from '../hosts/cluster-size.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { buildNode } from '../prepare/build-node.ts';
import type { RunDriver } from '../run/phases/inputs.ts';
import type { RunOutcome } from '../run/run.ts';
import { openRun as openStage, type ClusterEvidence, type RunOptions } from '../stages/open-run.ts';
import { printComparison } from './print-comparison.ts';
import { RunHistory } from './run-history.ts';
import { runningTest } from './running-test.ts';
import { contextFrom, specFrom, type NodeSettings } from './settings.ts';

export interface TestkitRun {
  /** The run's folder, relative to the working directory. */
  readonly directory: string;
  start(signal: AbortSignal, driver?: RunDriver): Promise<RunOutcome>;
  /** Checks the recorded history against the plan that was actually executed, and writes the reports. */
  finish(outcome: RunOutcome, plan: Plan): Promise<RunHistory>;
}

export async function openRun(
  settings: NodeSettings,
  plan: Plan,
  workload?: RunOptions['workload'],
): Promise<TestkitRun> {
  const run = await openStage(...(await prepareRun(settings, plan, workload, new AbortController().signal)));
  return {
    directory: run.directory,
    start: (signal, driver) => run.start(signal, driver),
    finish: async (outcome, executed) => historyOf((await run.finish(outcome, executed)).evidence, executed),
  };
}

/** Builds the node, and returns the arguments of the stage `cluster`. */
export async function prepareRun(
  settings: NodeSettings,
  plan: Plan,
  workload: RunOptions['workload'],
  signal: AbortSignal,
): Promise<Parameters<typeof openStage>> {
  const spec = await specFrom(settings);
  await requireSize(spec, plan.nodes.length);
  const given = await contextFrom(settings, signal);
  const context = { ...given, out: relative(process.cwd(), given.out) || '.' };
  const node = await buildNode(spec, { ...context, prefersContainers: true });
  return [node, context, { plan, workload, name: nameOfTest(), keepGoing: settings.keepGoing }];
}

export function historyOf({ whole, info, outcome }: ClusterEvidence, plan: Plan): RunHistory {
  printComparison(whole.comparison);
  return new RunHistory({ plan, history: outcome.history }, whole, info);
}

const nameCharactersMax = 60;

/** Returns the name of the running test, reduced to characters that are safe in a folder name. */
export function nameOfTest(): string | undefined {
  const name = (runningTest().name ?? '')
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .slice(0, nameCharactersMax)
    .replaceAll(/^-+|-+$/g, '');
  return name === '' ? undefined : name;
}
