/** Runs one test case, or one probe, on clusters of its own. */
import type { Harness } from '../../../conformance/harness/harness.ts';
import type { TestCase } from '../../../conformance/harness/test-case.ts';
import { lastExchanges, transcriptSteps } from '../../../conformance/report/transcript-lines.ts';
import type { ProbedProfile, UnfinishedNode } from '../../../conformance/fixture/node-profiles.ts';
import type { CaseResult } from '../../../conformance/fixture/case-result.ts';
import { CaseFixture } from '../../../conformance/fixture/case-fixture.ts';
import { isGuest } from '../guest/guest.ts';
import type { ExceededLimit, SourceTrace } from '../../../formats/recording/program-run.ts';
import { programCluster } from '../program/program-cluster.ts';
import { singleNodeOptions, type SimCluster } from '../../../sim/cluster/sim-cluster.ts';
import type { SimulatedProgram } from '../program/simulated-program.ts';
import { requireWithinLimitsOrRecord } from './recorded-limit.ts';
import { runWithProfile } from '../../../sim/simulator/separate-cases.ts';
import { beyondLimit } from './stuck-cases.ts';
import type { SuiteWork } from './suite-work.ts';
import { requireWithinLimits } from '../program/guest-errors.ts';
import type { StoppedTest } from '../../../sim/simulator/simulation-error.ts';

const seed = 1;

export type Ended<Result> = { readonly result: Result } | { readonly limit: ExceededLimit };

/** Resolves with undefined if it is interrupted. `traced` is as in `AloneOptions`. */
export type RunCase = (testCase: TestCase, traced?: SimCluster[]) => Promise<CaseResult | undefined>;

export interface AloneOptions {
  readonly program: SimulatedProgram;
  readonly unfinished: UnfinishedNode | undefined;
  readonly work: SuiteWork;
  /** If the list is given, the clusters record stacks, and are added to it. */
  readonly traced?: SimCluster[] | undefined;
}

export async function runAlone(
  options: AloneOptions,
  profile: ProbedProfile,
  testCase: TestCase,
  signal: AbortSignal,
): ReturnType<RunCase> {
  let progress: Progress | undefined;
  const run: TestCase['run'] = (harness) => {
    void harness.cluster.exceededLimit?.then(() => (progress ??= progressOf(harness)));
    return testCase.run(harness);
  };
  const end = await withNewFixture(
    options,
    (fixture) => runWithProfile(fixture, profile, { ...testCase, run }, { signal }),
    () => ({ name: `the test case ${testCase.name}`, ...progress }),
  );
  return 'limit' in end
    ? beyondLimit(options.program, testCase, end.limit)
    : end.result && { ...end.result, testCase };
}

type Progress = Omit<StoppedTest, 'name'>;

/** Returns undefined for an earlier attempt on the same cluster. */
function progressOf({ time, judge }: Harness): Progress | undefined {
  if (time.isOver) return undefined;
  const messages = lastExchanges(judge.transcript.lines);
  return {
    progress: time.awaited === undefined ? undefined : `while it waited for "${time.awaited}"`,
    steps: transcriptSteps({ transcript: messages, events: [...messages.keys()] }),
  };
}

const probe = (): StoppedTest => ({
  name: 'the probe before the test cases',
  progress: 'which elects n1 and sends it writes',
});

/** Returns the result of `use`, or the limit of the simulator that the node exceeded. */
export async function withNewFixture<Result>(
  { program, unfinished, work, traced }: AloneOptions,
  use: (fixture: CaseFixture) => Promise<Result>,
  stoppedTest = probe,
): Promise<Ended<Result>> {
  const [clusters, recordsStacks] = [traced ?? [], traced !== undefined];
  const node = { program, recordsStacks, budget: work.caseBudget(), stalls: 'none' } as const;
  const firstLimit = (): ExceededLimit | undefined =>
    clusters.find(({ limit }) => limit !== undefined)?.limit;
  await using fixture = new CaseFixture(
    {
      labSyncsWrites: !isGuest(program),
      open(settings) {
        // No probe can change the result of a guest that has exceeded a limit.
        requireWithinLimits(program, firstLimit());
        const cluster = programCluster({ ...singleNodeOptions(settings, seed), ...node });
        clusters.push(cluster);
        return Promise.resolve(cluster);
      },
    },
    { isUnfinished: unfinished !== undefined },
  );
  const [end] = await Promise.allSettled([use(fixture)]);
  for (const cluster of clusters) work.add(cluster);
  const limit = firstLimit();
  const replay = async (): Promise<SourceTrace['events']> => {
    const again: SimCluster[] = [];
    // The tracer ends an endless loop with an exception, which `use` may pass on.
    await Promise.allSettled([withNewFixture({ program, unfinished, work, traced: again }, use)]);
    return again[clusters.findIndex((cluster) => cluster.limit !== undefined)]?.observed.events ?? [];
  };
  if (!recordsStacks) await requireWithinLimitsOrRecord(program, limit, stoppedTest(), replay);
  if (limit !== undefined) return { limit };
  if (end.status === 'rejected') throw end.reason;
  return { result: end.value };
}
