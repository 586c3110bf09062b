/**
 * Correct clusters of one to four voters that shrink and grow under faults. A sole voter needs no message, and two
 * need each other, so these sizes have legal states that larger clusters lack.
 */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import { numberedNodes } from '../../formats/plan/plan.ts';
import { scenarioPlan } from '../../formats/plan/scenario/scenario-file.ts';
import { randomVariants } from '../../support/variants.ts';
import { withVariants } from '../reference/changed-node.ts';
import { generateSimRun, searchSetup, simDefaults } from '../sim-plan.ts';
import { simulateReference, type SimOutcome } from '../sim-run.ts';

const nodes = numberedNodes(4);
const rounds = 4;

/** Returns the lines that change the voters under a fault, and updates `voters` as if the change succeeded. */
function drawRound(random: Random, round: number, voters: Set<string>): string[] {
  const leader = `leader-${round}`;
  const outside = nodes.filter((node) => !voters.has(node));
  const grows = voters.size === 1 || (outside.length > 0 && random.chance(1 / 3));
  const subject = random.pick(grows ? outside : [...voters]);
  const node = () => random.pick([leader, leader, subject, random.pick([...voters])]);
  const changes = grows
    ? [[`add ${subject}`], [`add-learner ${subject}`, 'wait done within 1s', `promote ${subject}`]]
    : [[`remove ${subject}`], [`remove ${subject}`], [`demote ${subject}`]];
  const before = [[], [`isolate ${node()}`], [`isolate ${node()} by hold`], [`delay ${node()} by 40ms`]];
  const during = [
    [],
    [`kill ${node()}`],
    [`power-cut ${node()}`],
    [`pause ${node()}`],
    [`isolate ${node()}`],
  ];
  const requests = [[], [], [`transfer ${random.pick([...voters])}`], [`snapshot ${node()}`]];
  if (grows) voters.add(subject);
  else voters.delete(subject);
  return [
    'wait leader within 2s',
    `let ${leader} = leader`,
    ...random.pick(before),
    ...random.pick(changes),
    `send 2 writes to ${node()}`,
    `sleep ${random.pick([1, 5, 20, 100])}ms`,
    ...random.pick(during),
    `sleep ${random.pick([1, 50, 400])}ms`,
    'restart',
    'resume',
    'heal',
    'wait done within 2s',
    ...random.pick(requests),
  ];
}

/**
 * Two runs in three check the captured messages, and the others the nodes' state after every event. The latter needs
 * the reference node's own protocol instead of the RPCs. All runs check the traces.
 */
export function simulateSmallCluster(seed: number): Promise<SimOutcome> {
  const random = seededRandom(forkSeed(seed, 'small-cluster'));
  const initial = numberedNodes(1 + (seed % nodes.length));
  const voters = new Set<string>(initial);
  const lines = Array.from({ length: rounds }, (_, round) => drawRound(random, round, voters)).flat();
  const text = [`nodes ${nodes.length}`, ...lines.map((line) => `try ${line}`)].join('\n');
  const { plan: base } = generateSimRun({ ...simDefaults, seed, durationMs: 1_000, blackBox: true });
  const plan = {
    ...scenarioPlan(text, 'small-cluster.scenario', base),
    voters: initial,
    snapshotEntries: random.pick([5, 1_000]),
    coverage: [],
  };
  const variants = random.chance(1 / 4) ? undefined : withVariants(randomVariants(seed));
  const setup = searchSetup(plan);
  return random.chance(2 / 3)
    ? simulateReference(variants, setup, { traced: true })
    : simulateReference(variants, { ...setup, usesRpc: false }, { traced: true, invariants: 'fail' });
}
