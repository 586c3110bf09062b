/** Searches for a scenario that reproduces a failure, by trying scenarios against a real node. */
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import type { NodeRecord } from '../../results/run-store/node-record.ts';
import { withTimeLimit } from '../../support/with-time-limit.ts';
import type { CrashPoint } from '../harness/crash-plan.ts';
import type { CheckName } from '../harness/outcome.ts';
import { caseNamed } from '../reproducer/replay-case.ts';
import { scenarioOfCase, createReproducer, type Reproducer } from '../reproducer/reproducer.ts';
import { NodeLauncher } from '../fixture/node-launcher.ts';
import { nodesAtATime } from '../fixture/real-time-fixture.ts';
import { CaseFixture } from '../fixture/case-fixture.ts';
import { candidatesOf, type ReproducerCandidate } from './candidates.ts';
import type { FailedRun, Unshrinkable } from './failed-run.ts';
import { findReproducer } from './find-reproducer.ts';
import type { NoReproducer } from './no-reproducer.ts';
import { commonSupply, replayWith } from './replay-with.ts';
import { areRelated } from './same-violation.ts';

export interface Shrunk {
  readonly reproducer: Reproducer;
  /**
   * The length of the failed run in scenario steps, before shrinking. Undefined if the reproducer is a
   * handwritten test case.
   */
  readonly runSteps: number | undefined;
}

export interface ShrinkRunOptions {
  /** How the node was started. This is saved in the reproducer file. */
  readonly record: NodeRecord | undefined;
  /** Stops the search early, with the same effect as reaching `timeLimitMs`. */
  readonly signal: AbortSignal;
  /**
   * The time limit of the search. After the limit, confirming the smallest scenario may take up to 30 s more.
   */
  readonly timeLimitMs: number;
}

/**
 * Searches for a small scenario that reproduces a failed run on a single node.
 * @throws NodeNotTestable if the node fails to become leader and commit a write, even though all peers
 * cooperate
 */
export async function shrinkRun(
  run: FailedRun | Unshrinkable,
  node: BuiltNode,
  options: ShrinkRunOptions,
): Promise<Shrunk | NoReproducer> {
  if (typeof run === 'string') return { reason: run };
  const shrunk = await shrinkCandidates(candidatesOf(run), run.violations, node, options);
  return 'reason' in shrunk ? shrunk : { ...shrunk, reproducer: labelled(shrunk.reproducer, run) };
}

/**
 * A node can have several bugs. Adds a note to a reproducer that may show another bug than the run's headline.
 * Without the note, a user would fix that bug and expect the run to pass.
 */
export function labelled(reproducer: Reproducer, { observed }: Pick<FailedRun, 'observed'>): Reproducer {
  const { mistake, seen } = reproducer;
  const [main] = observed;
  if (main === undefined) return reproducer;
  const withNote = (note: string): Reproducer => ({ ...reproducer, seen: `${seen} (${note})` });
  if (!observed.includes(mistake))
    return withNote(
      `this violation of "${mistake}" can explain the run, but the run does not prove that it did`,
    );
  if (!areRelated(main, mistake))
    return withNote(
      `the run violated "${mistake}" too, but its violation of "${main}" may be a separate bug`,
    );
  return reproducer;
}

/**
 * Searches `groups` for a scenario that reliably fails one of the checks in `violations`, and shrinks it.
 * Returns the resulting reproducer, or the reason why none was found.
 * @throws NodeNotTestable if the node fails to become leader and commit a write, even though all peers
 * cooperate
 */
export async function shrinkCandidates(
  groups: readonly (readonly ReproducerCandidate[])[],
  violations: readonly CheckName[],
  node: BuiltNode,
  { record, signal, timeLimitMs }: ShrinkRunOptions,
): Promise<Shrunk | NoReproducer> {
  await using nodes = await NodeLauncher.prepare(node);
  await using fixture = new CaseFixture(nodes);
  const search = await findReproducer(groups, {
    ...replayWith(fixture, violations, commonSupply(groups.flat()), nodesAtATime(node)),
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

/**
 * Creates a reproducer from a failed handwritten test case. The reproducer simply refers to the test case by
 * name. This function does not replay the reproducer to check that it fails again.
 */
export function reproducerOfCase(
  name: string,
  seen: string,
  node: NodeRecord | undefined,
  crashPoint?: CrashPoint,
): Reproducer {
  const testCase = caseNamed(name);
  return createReproducer({ ...scenarioOfCase(testCase, crashPoint), mistake: testCase.rule, seen, node });
}
