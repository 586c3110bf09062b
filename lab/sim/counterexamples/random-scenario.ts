/** Generates a scenario in which one node after another leads with a bare majority. Every line is optional. */
import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import { numberedNodes } from '../../formats/plan/plan.ts';
import { scenarioFrom } from '../../scenario/parse-scenario.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { upToTopic, type Topic } from '../../scenario/topics.ts';

const terms = 6;
const interferences = ['hold requests', 'hold responses', 'drop responses'];

export function randomScenario(topic: Topic, seed: number): Scenario {
  const random = seededRandom(forkSeed(seed, topic));
  const nodes = random.pick([3, 3, 3, 5]);
  const generator = new Generator(random, numberedNodes(nodes), topic);
  const lines = Array.from({ length: terms }, () => [...generator.term()]).flat();
  const settings = {
    clocks: 'separate',
    nodes,
    seed,
    compactEvery: random.chance(1 / 3) ? 3 : undefined,
  } as const;
  return upToTopic(scenarioFrom(settings, [...lines.map((line) => `try ${line}`), 'converge']), topic);
}

const connected = (node: string, peers: readonly string[]): string => `${node} with ${peers.join(' ')}`;
const roundTrips = (count: number): string => `${count} round-trip${count === 1 ? '' : 's'}`;

class Generator {
  readonly #random: Random;
  readonly #nodes: readonly string[];
  /** With this many peers, a node has a majority. */
  readonly #enough: number;
  /** Each scenario has its own mix, because one kind of fault can undo what another has prepared. */
  readonly #chances: Readonly<Record<'interference' | 'restart' | 'snapshot', number>>;
  /** How up to date each log probably is, so that most elections succeed. */
  readonly #freshness = new Map<string, number>();
  #writes = 0;
  #leader: string | undefined;

  constructor(random: Random, nodes: readonly string[], topic: Topic) {
    this.#random = random;
    this.#nodes = nodes;
    this.#enough = Math.floor(nodes.length / 2);
    this.#chances = {
      interference: random.pick([0.1, 0.5]),
      restart: topic === 'persistence' ? 0.3 : random.pick([0, 0.2]),
      snapshot: random.pick([0.3, 0.6]),
    };
  }

  *term(): Iterable<string> {
    const random = this.#random;
    if (random.chance(this.#chances.interference / 2)) {
      const rival = this.#candidacy();
      yield `run ${connected(rival.node, rival.peers)} until campaigns`;
      yield `run ${connected(rival.node, rival.peers)} for 1 round-trip, ${random.pick(interferences)}`;
    }
    const deposed = this.#leader;
    const { node, peers } = this.#candidacy();
    this.#leader = node;
    yield `elect ${connected(node, peers)}`;
    for (let left = random.pick([1, 1, 2, 3]); left > 0; left -= 1) {
      yield* this.#replication(node);
      if (deposed !== undefined && random.chance(0.15))
        yield `run ${connected(deposed, this.#peersOf(deposed, 1))} for 1 round-trip`;
      if (random.chance(this.#chances.snapshot)) yield `snapshot ${random.pick([node, ...this.#nodes])}`;
      if (random.chance(this.#chances.interference / 2)) yield 'release';
      if (random.chance(this.#chances.restart))
        yield `restart ${random.pick(left === 1 ? this.#nodes : this.#peersOf(node, 1))}`;
    }
  }

  *#replication(node: string): Iterable<string> {
    const random = this.#random;
    const peers = this.#peersOf(node, random.pick([1, this.#enough, this.#enough, this.#nodes.length]));
    const writes = random.chance(0.75);
    if (writes) {
      yield `send ${random.pick(['1 write', '1 write', '3 writes'])} to ${node}`;
      this.#freshness.set(node, (this.#writes += 1));
    }
    if (random.chance(this.#chances.interference))
      yield `run ${connected(node, peers)} for ${roundTrips(random.int(1, 2))}, ${random.pick(interferences)}`;
    if (random.chance(0.25)) return;
    yield writes && peers.length >= this.#enough && random.chance(0.7)
      ? `run ${connected(node, peers)} until ${random.pick(['commits', 'catches-up'])}`
      : `run ${connected(node, peers)} for ${roundTrips(random.int(1, 4))}`;
    for (const peer of peers) this.#freshness.set(peer, this.#freshness.get(node) ?? 0);
  }

  #candidacy(): { readonly node: string; readonly peers: readonly string[] } {
    const freshness = (node: string): number => this.#freshness.get(node) ?? 0;
    for (;;) {
      const node = this.#random.pick(this.#nodes.filter((each) => each !== this.#leader));
      const peers = this.#peersOf(node, this.#enough);
      if (peers.every((peer) => freshness(peer) <= freshness(node)) || this.#random.chance(0.1))
        return { node, peers };
    }
  }

  #peersOf(node: string, count: number): string[] {
    return this.#random
      .sample(
        this.#nodes.filter((other) => other !== node),
        count,
      )
      .toSorted();
  }
}
