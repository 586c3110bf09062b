/** Searches for a reproducer with a real node. */
import type { Judgement } from '../../check/verdict.ts';
import type { NodeRecord } from '../../results/run-store/node-record.ts';
import { withTimeLimit } from '../../support/with-time-limit.ts';
import type { CheckName } from '../harness/outcome.ts';
import { caseNamed } from '../reproducer/replay-case.ts';
import { scenarioOfCase, createReproducer, type Reproducer } from '../reproducer/reproducer.ts';
import { NodeLauncher, type SingleNode } from '../runner/node-launcher.ts';
import { nodesAtATime } from '../runner/test-node.ts';
import { TestRunner } from '../runner/test-runner.ts';
import { candidatesOf, type Candidate } from './candidates.ts';
import { failedRun } from './failed-run.ts';
import { findReproducer } from './find-reproducer.ts';
import type { NoReproducer } from './no-reproducer.ts';
import { commonSupply, replayWith } from './replay-with.ts';

export interface Shrunk {
  readonly reproducer: Reproducer;
  /**
   * The number of steps that result from converting the whole run, as the node saw it. Undefined if the
   * reproducer is a handwritten test case.
   */
  readonly runSteps: number | undefined;
}

export interface ShrinkRunOptions {
  /** Identifies the node in the reproducer file. */
  readonly record: NodeRecord | undefined;
  /** Stops the search early, with the same effect as reaching `timeLimitMs`. */
  readonly signal: AbortSignal;
  /** Limits the search. Confirming the best scenario found by then may take up to 30 s more. */
  readonly timeLimitMs: number;
}

/** @throws NodeNotTestable if the node cannot lead and commit among correct fake peers */
export async function shrinkRun(
  judgement: Judgement,
  node: SingleNode,
  options: ShrinkRunOptions,
): Promise<Shrunk | NoReproducer> {
  const run = failedRun(judgement);
  return typeof run === 'string'
    ? { reason: run }
    : shrinkCandidates(candidatesOf(run), run.violations, node, options);
}

/**
 * Searches the candidates for a reproducer of one of the violations. Returns it, or the reason why there is
 * none.
 * @throws NodeNotTestable if the node cannot lead and commit among correct fake peers
 */
export async function shrinkCandidates(
  groups: readonly (readonly Candidate[])[],
  violations: readonly CheckName[],
  node: SingleNode,
  { record, signal, timeLimitMs }: ShrinkRunOptions,
): Promise<Shrunk | NoReproducer> {
  await using nodes = await NodeLauncher.prepare(node);
  await using runner = new TestRunner(nodes);
  const search = await findReproducer(groups, {
    ...replayWith(runner, violations, commonSupply(groups.flat()), nodesAtATime(node)),
    stop: withTimeLimit(signal, timeLimitMs),
  });
  if ('scenario' in search) {
    const { scenario, result, candidate } = search;
    const reproducer = createReproducer({
      ...scenario,
      mistake: result.rule,
      seen: result.seen,
      node: record,
    });
    return { reproducer, runSteps: candidate.runSteps };
  }
  const stoppedBy = signal.aborted ? 'interrupted' : 'time-limit';
  return { reason: search.wasStopped ? stoppedBy : 'not-reproduced', violations, search };
}

/** Returns a reproducer that names a handwritten test case that has just failed. No replay confirms it. */
export function reproducerOfCase(name: string, seen: string, node: NodeRecord | undefined): Reproducer {
  const testCase = caseNamed(name);
  return createReproducer({ ...scenarioOfCase(testCase), mistake: testCase.rule, seen, node });
}
