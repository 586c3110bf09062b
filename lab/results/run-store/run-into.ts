/** Runs a plan, and stores the run in a folder. */
import { createHash } from 'node:crypto';
import { basename, join, resolve } from 'node:path';
import { LiveChecker } from '../../check/live-checker.ts';
import { unmetRequirements } from '../../check/properties/coverage.ts';
import { requireValidPlan } from '../../formats/plan/read-plan.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { historyFile } from '../../run/history-file.ts';
import { run, type RunOutcome, type RunnerSettings } from '../../run/run.ts';
import { factsOf } from '../../check/facts/facts.ts';
import { quietMsNeeded } from '../../check/properties/available.ts';
import { CheckThread } from './check-thread/check-thread.ts';

type OwnSettings =
  | 'createCluster'
  | 'clusterOptions'
  | 'lacking'
  | 'stopsAtStall'
  | 'quietMsNeeded'
  | 'liveCheck'
  | 'openHistory';

interface StoredRunSettings extends Omit<RunnerSettings, OwnSettings> {
  /** Overrides of the default cluster options. */
  readonly clusterOptions?: Partial<RunnerSettings['clusterOptions']>;
  /** Whether a certain violation of any property stops the run, and not only one of linearizability. */
  readonly checksLive?: boolean;
}

/** Returns the `runId` of a run's cluster. The folder's name is not enough, because another output folder may have it too. */
export function clusterIdOf(directory: string, pid = process.pid): string {
  const digest = createHash('sha256').update(resolve(directory)).digest('hex');
  return `${basename(directory)}-${pid}-${digest.slice(0, 8)}`;
}

/** Runs a plan on the chosen cluster, and writes the history and the node logs to `directory`. */
export async function runInto(
  directory: string,
  { create, source }: Pick<BuiltNode, 'create' | 'source'>,
  { clusterOptions, checksLive = false, ...settings }: StoredRunSettings,
): Promise<RunOutcome> {
  const { plan } = settings;
  // Do not validate the plan of a replay, for which `pins` is set. That plan may come from the simulator, or
  // from an earlier release that validated less strictly.
  if (settings.pins === undefined) requireValidPlan(plan);
  using thread = checksLive && clusterOptions?.isPooled !== true ? new CheckThread(plan) : undefined;
  return await run({
    ...settings,
    liveCheck: checksLive ? (thread?.check ?? checkInThisThread(plan)) : undefined,
    createCluster: create,
    clusterOptions: {
      runId: clusterIdOf(directory),
      source,
      logDirectory: join(directory, 'nodes'),
      env: {},
      readyTimeoutMs: 10_000,
      ...clusterOptions,
    },
    lacking: (history) => unmetRequirements({ plan, history }),
    quietMsNeeded: (history) => quietMsNeeded(factsOf({ plan, history })),
    stopsAtStall: settings.keepGoing !== true && settings.conductor === undefined,
    openHistory: (onFailure) =>
      historyFile(join(directory, 'history.jsonl'), onFailure, clusterOptions?.isPooled),
  });
}

/** The runs of a pool are short, so a check costs far less than the start of a thread. */
function checkInThisThread(plan: RunnerSettings['plan']): RunnerSettings['liveCheck'] {
  const checker = new LiveChecker(plan, []);
  return ({ events }) => {
    checker.add(events);
    return Promise.resolve(checker.check());
  };
}
