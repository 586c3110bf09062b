/** `raft-lab replay` for a cluster: a stored run, its shrunk scenario, or a reproducer with a plan. */
import { existsSync, realpathSync } from 'node:fs';
import { join, relative } from 'node:path';
import { isScripted } from '../formats/history/operations.ts';
import { readWholeHistory } from '../formats/history/read-history.ts';
import { setupOf } from '../formats/history/setup.ts';
import { withAcceptedData } from '../formats/history/workload-data.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { readStoredPlan } from '../formats/plan/read-plan-file.ts';
import { plannedFaults } from '../formats/plan/scenario/plan-scenarios.ts';
import type { SavedRun } from '../results/run-store/saved-test.ts';
import type { NodeSpec } from '../cluster/node-spec.ts';
import { logLine } from './log-line.ts';
import { openResultsFolder } from '../hosts/project/own-folders.ts';
import type { NodeRecord } from '../results/run-store/node-record.ts';
import { hasReplayableFaults, pinsOf, type Pins } from '../run/nemesis/pins.ts';
import { namesNode, nodeOfRun, recordedNode, recordedNotice, recordOfRun } from '../prepare/recorded-node.ts';
import { planOfFailedScenario } from '../stages/shrink/failed-scenario-plan.ts';
import { usage } from '../support/lab-error.ts';
import { executeRun } from './cluster-front.ts';
import { openExpectedFailures } from './expected-failures.ts';
import type { ExpectedFailuresOptions, RunFlags } from './run-options.ts';

type ReplayOptions = RunFlags & ExpectedFailuresOptions;

export async function replaySavedRun(
  file: string,
  { plan, node }: SavedRun,
  options: ReplayOptions,
): Promise<number> {
  const spec = await recordedNode(file, node, options, logLine);
  if (node !== undefined && !namesNode(options)) logLine(recordedNotice(file, spec));
  return (
    (await replayIfSimulated(spec, node, options, plan)) ??
    executeRun(spec, options, { plan, diskFaultsOptional: true })
  );
}

/** @param scenario the text that the run was shrunk to, which then runs in its place, on the same host */
export async function replayRun(path: string, options: ReplayOptions, scenario?: string): Promise<number> {
  const run = directoryOf(path);
  if (!existsSync(join(run, 'plan.json')))
    throw usage(`${run} is not a run directory: it has no plan.json. Specify one, such as store/latest.`);
  const record = await recordOfRun(run);
  const shrunk =
    scenario === undefined
      ? undefined
      : planOfFailedScenario(scenario, await readStoredPlan(join(run, 'plan.json')));
  if (record?.simulated !== undefined) {
    const exitCode = await replayIfSimulated(
      await nodeOfRun(run, record, options, logLine),
      record,
      options,
      shrunk ?? run,
    );
    if (exitCode !== undefined) return exitCode;
  }
  if (shrunk !== undefined)
    return executeRun(
      await nodeOfRun(run, record, options, logLine),
      { ...options, shrink: false },
      { plan: shrunk },
    );
  const { plan, pins, diskFaultsOptional } = await readRecorded(run);
  const spec = await nodeOfRun(run, record, options, logLine);
  return executeRun(spec, options, { plan, diskFaultsOptional, replayed: pins && { run, pins } });
}

/**
 * Returns undefined if the replay needs real nodes.
 * @param run a plan, or the folder of a stored run
 */
async function replayIfSimulated(
  spec: NodeSpec,
  record: NodeRecord | undefined,
  options: ReplayOptions,
  run: Plan | string,
): Promise<number | undefined> {
  const [{ kind }, mode] = [spec.program, record?.simulated];
  if (mode === undefined || options.cluster !== undefined) return undefined;
  const isCourse = kind === 'course' && mode.invariants !== true;
  if (kind !== 'reference' && kind !== 'project' && !isCourse) return undefined;
  // Loaded lazily, because the simulator is slow to load.
  const { replaySimulatedRun } = await import('./simulated-run.ts');
  const [expected, out] = [await openExpectedFailures(options), await openResultsFolder(options.out)];
  return await replaySimulatedRun(run, { ...spec, cluster: 'auto' }, { ...options, mode, expected, out });
}

/**
 * Resolves symlinks in the path of a run. This matters for `store/latest`, because the replay creates a new
 * run and points that symlink at the new run.
 */
function directoryOf(run: string): string {
  if (!existsSync(run))
    throw usage(
      `There is no run at ${run}. Specify a run directory, such as store/latest, or a reproducer file.`,
    );
  return relative(process.cwd(), realpathSync(run)) || '.';
}

interface RecordedRun {
  readonly plan: Plan;
  /** The nodes that each fault targeted in the recorded run. Undefined if it ended before its first fault. */
  readonly pins: Pins | undefined;
  /** Whether the recorded run skipped its disk faults and was allowed to pass without them. */
  readonly diskFaultsOptional: boolean;
}

async function readRecorded(run: string): Promise<RecordedRun> {
  const planFile = join(run, 'plan.json');
  const plan = await readStoredPlan(planFile);
  const events = await readWholeHistory(join(run, 'history.jsonl'));
  if (events.some(isScripted))
    throw usage(
      `${run} cannot be replayed, because a test chose its operations while it ran. Run that test again.`,
    );
  const pins = pinsOf(events);
  const diskFaultsOptional = setupOf(events).skippedDiskFaults?.required === false;
  return {
    plan: withAcceptedData(plan, events),
    pins: plannedFaults(plan).length === 0 || hasReplayableFaults(pins) ? pins : undefined,
    diskFaultsOptional,
  };
}
