/** Makes a small test of a failed run, with the node that was tested in it. */
import { describeSkip, type Skip } from '../../support/check-outcome.ts';
import { testNode, nodesAtATime } from '../runner/test-node.ts';
import { LoneNodes, type LoneNode } from '../runner/lone-nodes.ts';
import { usualSettings } from '../harness/settings.ts';
import type { NodeRecord } from '../../results/run-store/node-record.ts';
import type { Judgement } from '../../check/verdict.ts';
import { findFailingCase, caseNamed } from '../reproducer/replay-case.ts';
import { failedRun, type FailedRun } from './failed-run.ts';
import { candidatesOf, findReproducer, type FailingCandidate } from './find-reproducer.ts';
import { stepsCase, supplyFor } from '../steps/steps-case.ts';
import { smallTest, votersMin, type Reproducer } from '../reproducer/reproducer.ts';
import { TestRunner } from '../runner/test-runner.ts';

export type ShrunkRun =
  | {
      readonly test: Reproducer;
      /** How many steps the node went through in the run; 0 if only a question showed the mistake. */
      readonly whole: number;
    }
  /** As a clause. */
  | { readonly whyNot: string };

/** More would take longer to learn than it is worth. */
const pairsMax = 40;
const stepsShare = 2 / 3;

export interface ShrinkRunOptions {
  /** Names the node in the file. */
  readonly record: NodeRecord | undefined;
  /** Breaks everything off. */
  readonly signal: AbortSignal;
  /** Steps that were found by then count, if they fail each time. */
  readonly searchMs: number;
}

/** Whether the lab has read the messages of the nodes. */
export function isShrinkable(judgement: Judgement): boolean {
  return typeof failedRun(judgement) !== 'string';
}

/** @throws NodeNotTestable if the node does not lead and commit among right peers */
export async function shrinkRun(
  judgement: Judgement,
  node: LoneNode,
  { record, signal, searchMs }: ShrinkRunOptions,
): Promise<ShrunkRun> {
  const run = failedRun(judgement);
  if (typeof run === 'string') return { whyNot: run };
  const over = AbortSignal.any([signal, AbortSignal.timeout(searchMs)]);
  // The rest of the time is for questions, of which each takes seconds.
  const enough = AbortSignal.any([signal, AbortSignal.timeout(stepsShare * searchMs)]);
  const { found, noDiskFaults } = await fewestSteps(run, node, signal, enough);
  if (found !== undefined) {
    const { whole, play, ...rest } = found;
    return { test: smallTest({ ...rest, mistake: play.rule, seen: play.seen, node: record }), whole };
  }
  const failed = await findFailingCase(
    judgement.cause?.rule,
    (questions) => testNode(node, { cases: questions, signal: over }),
    over,
  );
  if (signal.aborted) return { whyNot: 'the search was interrupted' };
  if (failed !== undefined)
    return { test: reproducerOfCase(failed.testCase.name, failed.seen, record), whole: 0 };
  const whyNot = over.aborted ? 'the time was over' : 'no node shows the mistake alone';
  if (noDiskFaults === undefined) return { whyNot };
  return { whyNot: `${whyNot}, but ${describeSkip(noDiskFaults).replace(/\.$/, '')}` };
}

async function fewestSteps(
  run: FailedRun,
  node: LoneNode,
  signal: AbortSignal,
  enough: AbortSignal,
): Promise<{ readonly found: FailingCandidate | undefined; readonly noDiskFaults: Skip | undefined }> {
  const candidates = [...candidatesOf(run)];
  const supplies = candidates.map(({ steps }) => supplyFor(steps));
  await using nodes = await LoneNodes.prepare(node);
  await using runner = new TestRunner(nodes);
  const supply = {
    pairs: Math.min(pairsMax, Math.max(...supplies.map(({ pairs }) => pairs))),
    requests: Math.max(...supplies.map(({ requests }) => requests)),
  };
  const found = await findReproducer(candidates, {
    play: (test) => runner.run(stepsCase(test, supply), { signal, confirms: false }),
    atATime: nodesAtATime(node),
    enough,
  });
  return { found, noDiskFaults: found === undefined ? await runner.probeDisks() : undefined };
}

/** A failed question as a small test. */
export function reproducerOfCase(name: string, seen: string, node: NodeRecord | undefined): Reproducer {
  const { rule: mistake, cluster } = caseNamed(name);
  const { snapshotEntries, ...settings } = { ...usualSettings, ...cluster };
  // A test case sets up its own cluster, which may be smaller than the format allows.
  const voters = Math.max(votersMin, settings.voters);
  return smallTest({ mistake, seen, voters, snapshotEntries, steps: [{ do: 'question', name }], node });
}
