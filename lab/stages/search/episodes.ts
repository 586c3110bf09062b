/** Judges the runs of a search's clusters, and keeps track of what their episodes have shown. */
import type { Facts } from '../../check/facts/facts.ts';
import { scenarioAt, scenarioOutcomes } from '../../check/facts/scenarios.ts';
import { injectedSteps } from '../../check/facts/steps.ts';
import { adviceOf } from '../../check/progress/stalls.ts';
import { adviceOnHalves } from '../../check/properties/quorum.ts';
import type { PropertyResult } from '../../check/property.ts';
import type { Judgement } from '../../check/verdict.ts';
import { quoteLine } from '../../formats/plan/scenario/planned-scenario.ts';
import { seedVerdict } from './seed-verdict.ts';
import { crashedAfterStart, type PooledRun } from '../pool/cluster-pool.ts';
import type { AbandonedWait } from '../pool/line-timer.ts';
import type { Agenda, Booking } from './agenda.ts';
import { Reach } from './reach.ts';
import { coverageOf, whyUnmeetable } from './search-coverage.ts';
import type { SeedRun } from './search.ts';

/** A size is given up after this many of its clusters have not formed, and none has. One may be the machine's fault. */
const unformedMax = 2;

export type ClusterVerdict = Omit<SeedRun, 'report'>;

export class Episodes {
  readonly reach = new Reach();
  /** How many runs have failed, and how many have proved nothing. */
  readonly counts = { failed: 0, inconclusive: 0 };
  /** The first advice of each kind. */
  readonly advice: { stall?: string; halves?: string } = {};
  readonly #formedSizes: Set<number>;
  /** The size of each cluster that has not formed. */
  readonly #unformed: number[] = [];

  /** @param firstSize the voters of the first cluster, without which there is no search */
  constructor(firstSize: number) {
    this.#formedSizes = new Set([firstSize]);
  }

  /** Settles the run's booking. Returns undefined if the run was cancelled before it had failed. */
  async judge(run: PooledRun, agenda?: Agenda, booking?: Booking): Promise<ClusterVerdict | undefined> {
    const size = run.plan.voters.length;
    if (run.hasFormed) this.#formedSizes.add(size);
    const judgement = run.wasCancelled && !run.hasFormed ? undefined : await run.judge();
    const { abandoned } = run;
    if (judgement !== undefined && abandoned !== undefined && run.wasCancelled && !isProven(judgement))
      return this.#abandon(judgement, abandoned, agenda, booking);
    // Half an episode cannot pass, but it can violate safety.
    if (
      judgement === undefined ||
      (run.wasCancelled && judgement.exitCode !== 1 && abandoned === undefined)
    ) {
      if (booking !== undefined) agenda?.reject(booking);
      return undefined;
    }
    const counts = run.hasFormed || (this.#formedSizes.has(size) && crashedAfterStart(judgement));
    const verdict = counts ? verdictOf(judgement) : unformedVerdict(run, judgement);
    this.#noteAdvice(judgement.facts);
    if (this.advice.halves !== undefined) agenda?.aimAtHalves();
    if (verdict.doubt === undefined) return this.#accept(verdict, judgement, agenda, booking);
    this.counts[verdict.verdict === 'fail' ? 'failed' : 'inconclusive'] += 1;
    if (booking !== undefined) {
      if (verdict.verdict === 'fail') agenda?.fail(booking);
      else agenda?.reject(booking, verdict.doubt);
    }
    if (!counts && this.#isUnfit(size)) agenda?.dropSize(size);
    return verdict;
  }

  #abandon(judgement: Judgement, wait: AbandonedWait, agenda?: Agenda, booking?: Booking): ClusterVerdict {
    const last = scenarioAt(judgement.facts, Infinity);
    const line = last?.line === undefined ? '' : `${quoteLine(last.scenario, last.line)} of `;
    const place = last === undefined ? '' : ` at ${line || 'the end of '}${last.scenario.name}`;
    const doubt = `the lab gave up after waiting for ${Math.round(wait.ms / 1_000)} s${place}`;
    this.counts.inconclusive += 1;
    if (booking !== undefined) agenda?.abandon(booking, doubt, wait.isSuspect);
    return { ...verdictOf(judgement), verdict: 'undecided', failed: [], doubt };
  }

  #accept(verdict: ClusterVerdict, { facts }: Judgement, agenda?: Agenda, booking?: Booking): ClusterVerdict {
    const outcomes = scenarioOutcomes(facts);
    this.reach.add(facts);
    agenda?.rareStates.add(facts);
    if (booking !== undefined)
      agenda?.accept(booking, {
        outcomes,
        counts: coverageOf(facts),
        whyUnmeetable: (need) => whyUnmeetable(facts, need),
      });
    return { ...verdict, episodes: outcomes.filter(({ outcome }) => outcome !== 'skipped').length };
  }

  #noteAdvice(facts: Facts): void {
    const finders = { stall: () => adviceOf(facts)[0]?.summary, halves: () => adviceOnHalves(facts) };
    for (const kind of ['stall', 'halves'] as const) {
      const text = kind in this.advice ? undefined : finders[kind]();
      if (text !== undefined) this.advice[kind] = `Advice from seed ${facts.plan.seed}: ${text}`;
    }
  }

  /** Notes that a cluster has not formed. */
  #isUnfit(size: number): boolean {
    this.#unformed.push(size);
    return (
      !this.#formedSizes.has(size) && this.#unformed.filter((each) => each === size).length >= unformedMax
    );
  }
}

/** Whether a run that was cut short has a violation, or a crash or a stall that was confirmed before. */
function isProven({ exitCode, properties }: Judgement): boolean {
  const isConfirmed = ({ outcome, evidence }: PropertyResult): boolean =>
    outcome === 'failed' && evidence.some(({ signature }) => signature !== undefined);
  return exitCode === 1 || properties.some(isConfirmed);
}

function unformedVerdict({ outcome, plan }: PooledRun, judgement: Judgement): ClusterVerdict {
  const verdict = verdictOf(judgement);
  const [why] = (outcome.failure?.message ?? verdict.doubt ?? 'no leader').split('\n');
  const doubt = `a cluster of size ${plan.voters.length} did not form: ${why}`;
  return { ...verdict, verdict: 'undecided', expected: [], doubt };
}

export function verdictOf(judgement: Judgement): ClusterVerdict {
  const { steps, operations, messages = [], skippedDiskFaults: disks } = judgement.facts;
  const [verdict, faults] = [seedVerdict(judgement), injectedSteps(steps)];
  return {
    ...verdict,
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
