/** Writes down what a failed run did, as scenarios from which shrinking can start. */
import type { Facts } from '../../check/facts/facts.ts';
import type { StepTimes } from '../../check/facts/steps.ts';
import type { Judgement } from '../../check/verdict.ts';
import { hasWritten } from '../../formats/history/operations.ts';
import { defaultSnapshotEntries } from '../../formats/plan/generate/generate-plan.ts';
import { isRequest, restartsNodes, type Plan } from '../../formats/plan/plan.ts';
import { onlyScenario } from '../../formats/plan/scenario/copies.ts';
import { rateByDefault } from '../../formats/plan/scenario/scenario-file.ts';
import { failureTimeNs } from '../../results/report/failure-faults.ts';
import { duration, repaired, textOf, votersMin, type Draft } from './draft.ts';
import { excerptsOf, witnessOf } from './excerpts.ts';
import { linesOfHistory } from './lines-of-history.ts';
import { withChosenNodes, withFewerNames } from './node-names.ts';
import { executedLines, withEffect, type LineRecord } from './executed-lines.ts';

/** Busy clients get this long to write data in place of a part of the run that is left out. */
const omissionMs = 3_000;
/** An excerpt writes a few entries itself, and more concurrent writes would be expensive to check. */
const burst = { writesMin: 30, writesMax: 100, excerpts: 3 };
/** Longer drafts could not be shrunk in time. */
const linesMax = 1_000;

/** Returns the scenario that is closest to the run: all that had an effect before the violation. */
export function wholeDraft(judgement: Judgement): Draft {
  const { facts } = judgement;
  const untilNs = failureTimeNs(judgement);
  const lines =
    facts.plan.schedule.length > 0 || facts.plan.scenarios === undefined
      ? linesOfHistory(facts, stepsUntil(facts, untilNs), untilNs)
      : withEffect(executedLines(facts, untilNs)).map(({ action }) => action.text);
  return repaired({ ...settingsOf(facts.plan), seed: facts.plan.seed, lines });
}

/** Returns guesses at what the failure needs, the shortest first. */
export function firstDrafts(judgement: Judgement): Draft[] {
  const { facts } = judgement;
  const untilNs = failureTimeNs(judgement);
  const settings = settingsOf(facts.plan);
  const isBusy = facts.plan.workload.rate > rateByDefault;
  const executed = executedLines(facts, untilNs);
  const textsOf = (lines: readonly LineRecord[]): string[] => [
    ...(isBusy && lines[0]?.scenario !== 0 ? [`sleep ${duration(omissionMs)}`] : []),
    ...withChosenNodes(lines),
  ];
  const excerpts = executed.length === 0 ? [] : excerptsOf(executed, witnessOf(judgement)).map(textsOf);
  const isLong = onlyScenario(facts.plan) === undefined;
  const drafts = [
    ...excerpts,
    ...(isBusy ? [] : afterBurst(excerpts, facts, untilNs)),
    ...(isLong ? lastFaults(facts, untilNs) : []),
  ].map((lines) => ({
    ...settings,
    lines,
  }));
  const light = {
    nodes: Math.min(settings.nodes, votersMin),
    rate: isBusy ? undefined : settings.rate,
    lines: isLong
      ? withChosenNodes(withEffect(executed.filter(({ scenario }) => scenario === executed.at(-1)?.scenario)))
      : [],
  };
  const usable = [light, ...drafts]
    .filter(({ lines }) => lines.length > 0 && lines.length <= linesMax)
    .map((draft) => withFewerNames(repaired(draft)));
  return [...new Map(usable.map((draft) => [textOf(draft), draft])).values()].toSorted(
    (a, b) => a.lines.length - b.lines.length,
  );
}

/** A bug may need the earlier lines only for their data. So one burst replaces them before the shortest excerpts. */
function afterBurst(excerpts: readonly string[][], { operations }: Facts, untilNs: number): string[][] {
  const writes = operations.filter(
    ({ completion, endNs }) => hasWritten(completion) && endNs < untilNs,
  ).length;
  if (writes < burst.writesMin) return [];
  const lines = [`try send ${Math.min(writes, burst.writesMax)} writes to leader`, 'try wait responses'];
  const shortest = excerpts.toSorted((a, b) => a.length - b.length).slice(0, burst.excerpts);
  return shortest.map((excerpt) => [...lines, ...excerpt]);
}

function settingsOf({ voters, workload, snapshotEntries }: Plan): Omit<Draft, 'lines'> {
  const rate = Math.ceil(workload.rate);
  return {
    nodes: voters.length,
    rate: rate === rateByDefault ? undefined : rate,
    compactEvery: snapshotEntries === defaultSnapshotEntries ? undefined : snapshotEntries,
  };
}

/** Writes the last faults as lines, whatever has injected them. */
function lastFaults(facts: Facts, untilNs: number): string[][] {
  const steps = stepsUntil(facts, untilNs);
  // Most bugs need only one family of faults, but may show long after it.
  const families = [restartsNodes, isRequest].map((isOfFamily) =>
    steps.filter(({ fault }) => isOfFamily(fault)).slice(-2),
  );
  return [
    ...[...families, steps.slice(-3), steps.slice(-10)]
      .filter((some) => some.length > 0)
      .map((some) => linesOfHistory(facts, some, untilNs, omissionMs)),
    linesOfHistory(facts, steps, untilNs),
  ];
}

/** A membership change that the lab has given up may still have had an effect. */
function stepsUntil({ steps }: Facts, untilNs: number): StepTimes[] {
  return steps.filter(
    ({ times, last }) => times[0] <= untilNs && (last.value.stage !== 'skipped' || last.f === 'membership'),
  );
}
