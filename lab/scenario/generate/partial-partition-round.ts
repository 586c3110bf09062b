/** A round of partial partitions, each of which lasts until the cluster has served under it. */
import type { Random } from '@raft-lab/workloads';
import { largestMinority } from '../node-ids.ts';
import type { EpisodeWriter } from './episode-writer.ts';
import { someCut } from './fault-moves.ts';
import { addFirstLearner } from './membership-moves.ts';
import type { RoundMove } from './move.ts';

/** The peers that each node reaches. */
type Graph = ReadonlyMap<string, readonly string[]>;

interface Layout {
  /** The voters and the learner, in random order. */
  readonly order: readonly string[];
  readonly leader: string;
  readonly voters: readonly string[];
}

/** Returns whether the nodes at the positions `a < b` are linked. */
type Shape = (layout: Layout, random: Random) => (a: number, b: number) => boolean;

const star: Shape = () => (a) => a === 0;
const chain: Shape = () => (a, b) => b === a + 1;
const anyGraph: Shape = (_, random) => () => random.chance(0.5);
const bridge: Shape = ({ order }, random) => {
  const middle = random.int(1, order.length - 2);
  return (a, b) => a >= middle || b <= middle;
};
/** Only the leader loses links. It keeps a smallest majority and must stay, or one voter less and must step down. */
const marginalLeader: Shape = ({ order, leader, voters }, random) => {
  const followers = voters.filter((node) => node !== leader);
  const lost = random.sample(followers, largestMinority(voters.length) + random.pick([0, 1, 1]));
  return (a, b) => {
    const ends = [order[a], order[b]];
    return !(ends.includes(leader) && lost.some((node) => ends.includes(node)));
  };
};
const shapes = [star, star, star, chain, anyGraph, bridge, marginalLeader, marginalLeader];

/** A graph is generated again if it cuts nothing, or if no voter reaches a majority. */
const drawsMax = 20;

export const partialPartitionRound: RoundMove = {
  kinds: ['partition'],
  weight: 5,
  write(episode) {
    if (episode.random.chance(0.7)) addFirstLearner(episode);
    // More nodes have more graphs.
    const size = episode.voters + Number(episode.learner !== undefined);
    for (let left = Math.min(size - 2, 4); left > 0; left -= 1) partialPartition(episode);
  },
};

function partialPartition(episode: EpisodeWriter): void {
  const { random } = episode;
  // Equal logs let every voter campaign, and show the lab that a hub can win.
  if (episode.allows({ kinds: ['rest'] }) && random.chance(0.7)) episode.add('stop-clients');
  episode.add('converge');
  episode.sleep(0.7);
  const leader = episode.name('leader');
  const voters = [leader];
  while (voters.length < episode.voters) voters.push(episode.name(`follower except ${voters.join(' ')}`));
  const graph = drawGraph(episode, leader, voters);
  const nodes = [...graph.keys()];
  const degreeOf = (node: string): number => graph.get(node)?.length ?? 0;
  const hub = nodes.reduce((best, node) => (degreeOf(node) > degreeOf(best) ? node : best));
  const mayKill = episode.allows({ kinds: ['kill'] });

  const lostBy = (node: string): string[] =>
    nodes.filter((peer) => peer !== node && graph.get(node)?.includes(peer) !== true);
  // A crash would depose such a leader before its links do.
  const cutsOnlyLeader = nodes.every(
    (node) => node === leader || lostBy(node).every((peer) => peer === leader),
  );
  // A node that starts inside the partition knows no leader, and the others' timers have a head start.
  const late =
    mayKill && !cutsOnlyLeader && random.chance(0.6)
      ? random.pick([hub, hub, random.pick(nodes)])
      : undefined;
  if (late !== undefined) episode.add(`kill ${late}`);
  const cut = someCut(episode);
  for (const [at, node] of nodes.entries()) {
    const lost = lostBy(node).filter((peer) => nodes.indexOf(peer) > at);
    if (lost.length > 0) episode.add(`isolate ${node} from ${lost.join(' ')} by ${cut}`);
  }
  if (random.chance(0.2)) episode.add(`write ${episode.newKey()} at ${leader}`);
  episode.sleep(random.pick([0.5, 1, 2]));
  if (late !== undefined) episode.add(`restart ${late}`);
  serve(episode);
  if (random.chance(0.3)) {
    if (mayKill) episode.add(`restart ${random.pick([hub, leader, random.pick(nodes)])}`);
    episode.sleep(random.pick([0, 1, 4]));
    serve(episode);
  }
  episode.add('end');
}

function serve(episode: EpisodeWriter): void {
  episode.add('wait progress');
  episode.writeAndRead(2);
}

function drawGraph({ random, learner }: EpisodeWriter, leader: string, voters: readonly string[]): Graph {
  const nodes = [voters, learner ?? []].flat();
  for (let draws = 1; ; draws += 1) {
    const order = random.sample(nodes, nodes.length);
    const isLinked = random.pick(shapes)({ order, leader, voters }, random);
    const links = order.flatMap((one, a) =>
      order.filter((_, b) => a < b && isLinked(a, b)).map((other) => [one, other]),
    );
    const peersOf = (node: string): string[] =>
      links
        .filter((ends) => ends.includes(node))
        .flat()
        .filter((end) => end !== node);
    const isHub = (voter: string): boolean =>
      2 * (1 + peersOf(voter).filter((peer) => peer !== learner).length) > voters.length;
    const hasCut = nodes.some((node) => peersOf(node).length < nodes.length - 1);
    if ((hasCut && voters.some(isHub)) || draws === drawsMax)
      return new Map(order.map((node) => [node, peersOf(node)]));
  }
}
