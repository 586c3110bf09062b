/** The loop of a search in real time: one cluster after another, with consecutive seeds. */
import { rm } from 'node:fs/promises';
import { seedMax } from '../../formats/plan/generate/generate-plan.ts';
import { isTriggered } from '../../formats/plan/plan.ts';
import type { Judgement } from '../../check/verdict.ts';
import { doubtOf } from '../../sim/search/doubt.ts';
import type { CheckedRun } from '../run-result.ts';
import type { ClusterEvidence } from '../cluster-stage.ts';
import { outcomeOf, type StageResult } from '../result.ts';
import {
  addRun,
  concludeSearch,
  decidedBy,
  emptyTally,
  type SearchEvidence,
  type SearchResult,
} from './tally.ts';

interface Runs extends Pick<SearchEvidence, 'skippedFaults'> {
  readonly ms: number;
  readonly firstSeed: number;
  readonly signal?: AbortSignal;
  /** This many runs start even if the time is up. */
  readonly runsMin?: number;
  /** Whether the user asked for each run: all of them stay stored, and an inconclusive one ends the search. */
  readonly isEachRequired?: boolean;
  readonly runSeed: (seed: number, leftMs: number) => Promise<StageResult<ClusterEvidence>>;
}

const inconclusiveKeptMax = 3;

export async function searchRuns(options: Runs): Promise<SearchResult> {
  const { ms, firstSeed, signal, runsMin = 1, isEachRequired = false, skippedFaults = [], runSeed } = options;
  const endMs = performance.now() + ms;
  let tally: SearchEvidence = { ...emptyTally, skippedFaults };
  for (let runs = 0; signal?.aborted !== true && (runs < runsMin || performance.now() < endMs); runs += 1) {
    const result = await runSeed((firstSeed + runs) % (seedMax + 1), Math.round(endMs - performance.now()));
    const { judgement, outcome } = result.evidence;
    if (outcomeOf(result) === 'failed' || (isEachRequired && outcomeOf(result) !== 'passed'))
      return decidedBy(result, tally);
    const before = tally;
    if (!outcome.interrupted) tally = counted(tally, judgement);
    if (!isEachRequired && !isWorthKeeping(before, tally)) await discard(result.evidence);
    if (outcome.interrupted) break;
  }
  return concludeSearch(tally);
}

export function discard({ info }: CheckedRun): Promise<void> {
  return rm(info.directory, { recursive: true, force: true });
}

/** Whether the last run was one of the first inconclusive ones, or the first with some expected failure. */
function isWorthKeeping(before: SearchEvidence, { expected, inconclusive }: SearchEvidence): boolean {
  if (expected.length > before.expected.length) return true;
  return inconclusive.length > before.inconclusive.length && inconclusive.length <= inconclusiveKeptMax;
}

function counted(tally: SearchEvidence, judgement: Judgement): SearchEvidence {
  const { facts, comparison } = judgement;
  const planned = new Set(facts.plan.schedule.filter(isTriggered).map(({ id }) => id));
  const faults = facts.steps.filter(({ step, last }) => planned.has(step) && last.value.stage === 'over');
  const examined = {
    steps: faults.length,
    stepsAtEvents: faults.filter(({ last }) => last.value.trigger !== undefined).length,
    operations: facts.operations.filter(({ outcome }) => outcome === 'ok').length,
    peerMessages: facts.messages?.filter((line) => 'call' in line || 're' in line).length ?? 0,
  };
  // A plan with triggered faults requires no coverage, so its run passes even if none of them began.
  const doubt =
    doubtOf(judgement) ?? (planned.size > 0 && faults.length === 0 ? 'no fault was injected' : undefined);
  const disks = tally.skippedDiskFaults ?? facts.skippedDiskFaults;
  return {
    ...addRun(tally, { seed: facts.plan.seed, doubt, examined, expected: comparison?.expected ?? [] }),
    skippedDiskFaults: disks && { reason: disks.reason, remedy: disks.remedy },
  };
}
