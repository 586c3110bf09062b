/** Runs the episodes of a search on a pool, and keeps track of what they have shown. */
import { scenarioOutcomes } from '../../check/facts/scenarios.ts';
import { injectedSteps } from '../../check/facts/steps.ts';
import { adviceOf } from '../../check/progress/stalls.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { Slot } from '../../search/search-loop.ts';
import { seedVerdict } from '../../sim/simulator/seed-result.ts';
import { countOf } from '../../support/count-of.ts';
import { type ClusterPool, crashedAfterStart, type PooledRun } from '../pool/cluster-pool.ts';
import type { CheckResult, StageResult } from '../result.ts';
import type { CheckedRun } from '../run-result.ts';
import type { ClusterPlans } from './cluster-plans.ts';
import { Reach } from './reach.ts';
import type { SeedRun } from './search.ts';
import type { SearchResult } from './tally.ts';

/** A size is given up after this many of its clusters have not formed, and none has. One may be the machine's fault. */
const unformedMax = 2;

export function folderOf(seed: number): { readonly fixed: { readonly runId: string } } {
  return { fixed: { runId: `seed-${seed}` } };
}

type Report = (run: PooledRun, seed: number) => Promise<StageResult<CheckedRun>>;

export class Episodes {
  /** Counts the episodes as the summary of the search does. */
  readonly counts = { passed: 0, failed: 0, inconclusive: 0 };
  hasResult = false;
  readonly #pool: ClusterPool;
  readonly #plans: ClusterPlans;
  readonly #report: Report;
  readonly #reach = new Reach();
  readonly #formedSizes: Set<number>;
  /** The size of each cluster that has not formed. */
  readonly #unformed: number[] = [];
  #advice: string | undefined;

  constructor(pool: ClusterPool, plans: ClusterPlans, probedSize: number, report: Report) {
    this.#pool = pool;
    this.#plans = plans;
    this.#report = report;
    this.#formedSizes = new Set([probedSize]);
  }

  async run(seed: number, { cancelled }: Slot): Promise<SeedRun | undefined> {
    const plan = this.#plans.planOf(seed);
    const size = plan.voters.length;
    if (this.#isUnfit(size)) return undefined;
    const run = await this.#pool.run(plan, cancelled, { diskFaultsOptional: true });
    if (run.hasFormed) this.#formedSizes.add(size);
    if (cancelled.aborted || (run.wasCancelled && !run.hasFormed)) return undefined;
    const judgement = await run.judge();
    // Half an episode cannot pass, but it can violate safety.
    if (run.wasCancelled && judgement.exitCode !== 1) return undefined;
    const result =
      run.hasFormed || (this.#formedSizes.has(size) && crashedAfterStart(judgement))
        ? verdictOf(judgement)
        : this.#noteUnformed(run, judgement);
    if (result.verdict === 'fail') this.counts.failed += 1;
    else this.counts[result.doubt === undefined ? 'passed' : 'inconclusive'] += 1;
    this.hasResult ||= result.doubt === undefined || result.verdict === 'fail';
    if (result.doubt === undefined) this.#reach.add(judgement.facts);
    this.#noteAdvice(judgement);
    return {
      ...result,
      report: () => this.#report(run, seed),
      keep: () => run.store(folderOf(seed)),
      discard: () => run.discard(),
    };
  }

  annotate(result: SearchResult): SearchResult {
    const { checks, summary, evidence } = result;
    const { isSerial, peak } = this.#pool;
    const unfit = [...new Set(this.#unformed)].filter((size) => this.#isUnfit(size)).map(unfitSize);
    const topics = this.#reach.untested;
    return {
      ...result,
      checks: [...checks, ...unfit],
      ...(topics && {
        summary: `${summary}, ${isSerial ? 'one at a time' : `on up to ${peak} clusters at once`}`,
        untested: { topics, additions: [] },
      }),
      survived: this.#reach.survived(evidence.examined.operations ?? 0),
      notes: [...[this.#advice ?? []].flat(), ...(isSerial ? [serialNote] : [])],
    };
  }

  #noteAdvice({ facts }: Judgement): void {
    const [advice] = this.#advice === undefined ? adviceOf(facts) : [];
    if (advice !== undefined) this.#advice = `Advice from episode ${facts.plan.seed}: ${advice.summary}`;
  }

  #isUnfit(size: number): boolean {
    return (
      !this.#formedSizes.has(size) && this.#unformed.filter((each) => each === size).length >= unformedMax
    );
  }

  #noteUnformed({ outcome }: PooledRun, judgement: Judgement): Verdict {
    const size = judgement.facts.plan.voters.length;
    this.#unformed.push(size);
    const verdict = verdictOf(judgement);
    const [why] = (outcome.failure?.message ?? verdict.doubt ?? 'no leader').split('\n');
    return {
      ...verdict,
      verdict: 'undecided',
      expected: [],
      doubt: `a cluster of size ${size} did not form: ${why}`,
    };
  }
}

const serialNote =
  'Two clusters of this node did not start side by side, so the search ran far fewer episodes. Look for a fixed port, address or path in its command.';

function unfitSize(size: number): CheckResult {
  return {
    name: countOf(size, 'voter'),
    outcome: 'skipped',
    cause: 'feature',
    reason: 'no cluster of that size formed',
    remedy: 'If the node should support it, find the cause with test --nodes.',
  };
}

type Verdict = Omit<SeedRun, 'report'>;

export function verdictOf(judgement: Judgement): Verdict {
  const { steps, operations, messages = [], skippedDiskFaults: disks } = judgement.facts;
  const [verdict, faults] = [seedVerdict(judgement), injectedSteps(steps)];
  const scenarios = scenarioOutcomes(judgement.facts);
  const hasRun = scenarios.length === 0 || scenarios.some(({ outcome }) => outcome !== 'skipped');
  return {
    ...verdict,
    ...(verdict.verdict === 'pass' &&
      !hasRun && { doubt: `the episode was left out: ${scenarios[0]?.reason}` }),
    // An episode that has ended at an expected failure could not check the rest.
    ...(verdict.verdict === 'undecided' && verdict.expected.length > 0 && { doubt: undefined }),
    examined: {
      steps: faults.length,
      operations: operations.filter(({ outcome }) => outcome === 'ok').length,
      peerMessages: messages.filter((line) => 'call' in line || 're' in line).length,
    },
    skippedDiskFaults: disks && { reason: disks.reason, remedy: disks.remedy },
  };
}
