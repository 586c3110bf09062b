/** A prepared experiment: its setup, and the acts that bring about its situation. */
import type { Moment, NodeMoment } from '../../results/diagram/moment.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import type { Text } from '../../results/story/text.ts';
import type { Act, Setup } from './acts.ts';
import type { Experiment } from './experiment.ts';

export interface PlaygroundScene {
  /** In links. */
  readonly name: string;
  readonly title: Text;
  readonly question: Text;
  readonly answer: Text;
  /** The place in the literature that says more. */
  readonly section: string;
  /** The lab of the course that it belongs to. */
  readonly lab: keyof typeof labs;
  /** Differences from the usual one. Its seed is tried first. */
  readonly setup?: Partial<Setup>;
  /** Goes on until there is something to see. */
  readonly play: (hand: Hand) => Promise<void>;
  /** Whether the situation has come about. */
  readonly shows: (experiment: Experiment) => boolean;
}

/** The labs of the course, by their number, and the names of their pages. */
export const labs = {
  1: '1-election',
  2: '2-replication',
  3: '3-persistence',
  4: '4-reads',
  5: '5-retries-and-snapshots',
  6: '6-membership',
} as const;

/** A sentence, and the moment of the run that it belongs to. */
export interface SceneStep {
  readonly atNs: number;
  readonly says: Text;
}

const stepMs = 2;
const patienceMs = 30_000;

/** Acts when the experiment has reached a state, so that a scene does not depend on single milliseconds. */
export class Hand {
  readonly experiment: Experiment;
  readonly steps: SceneStep[] = [];

  constructor(experiment: Experiment) {
    this.experiment = experiment;
  }

  get now(): Moment {
    return this.experiment.moments.at(this.experiment.nowNs);
  }

  do(...acts: readonly Act[]): void {
    for (const act of acts) this.experiment.do(act);
  }

  /** Tells the present moment, before anything else happens. */
  async tell(en: string, zh: string): Promise<void> {
    this.steps.push({ atNs: this.experiment.nowNs, says: { en, zh } });
    await this.wait(stepMs);
  }

  async wait(ms: number): Promise<void> {
    await this.experiment.runTo(this.experiment.nowNs + ms * nsPerMs);
  }

  /**
   * Lets time go on until something holds.
   * @throws Error if that does not happen within half a minute
   */
  async until(holds: (moment: Moment) => boolean): Promise<void> {
    const untilNs = this.experiment.nowNs + patienceMs * nsPerMs;
    while (!holds(this.now)) {
      if (this.experiment.nowNs > untilNs) throw new Error(`this never came true: ${String(holds)}`);
      await this.wait(stepMs);
    }
  }

  /** The leader that most voters of its configuration follow, other than some. */
  async leader(...others: readonly NodeId[]): Promise<NodeId> {
    await this.until((moment) => leaderIn(moment, others) !== undefined);
    return leaderIn(this.now, others) ?? '';
  }

  /** Waits until one of the nodes is elected, though it may have committed nothing. */
  async winner(nodes: readonly NodeId[]): Promise<NodeId> {
    const leads = (node: NodeId): boolean => this.node(node).role === 'leader';
    await this.until(() => nodes.some(leads));
    return nodes.find(leads) ?? '';
  }

  /** Waits until two nodes ask for votes in the same term. */
  async rivals(): Promise<{ readonly nodes: readonly NodeId[]; readonly term: number }> {
    const found = (): readonly NodeMoment[] => {
      const candidates = this.now.nodes.filter(({ role }) => role === 'candidate');
      const rivals = candidates.map(({ term }) => candidates.filter((one) => one.term === term));
      return rivals.find(({ length }) => length > 1) ?? [];
    };
    await this.until(() => found().length > 1);
    return { nodes: found().map(({ id }) => id), term: found()[0]?.term ?? 0 };
  }

  /** Cuts a leader off, and has it append writes that nobody else gets. */
  async writesAlone(node: NodeId, ...values: readonly string[]): Promise<void> {
    this.do({ do: 'isolate', node });
    await this.wait(20);
    const last = this.node(node).lastIndex + values.length;
    for (const value of values) this.do({ do: 'write', node, key: 'x', value });
    await this.until(() => this.node(node).lastIndex >= last);
    await this.tell(
      `${node} led, and is cut off. It appends ${values.length} writes that nobody else has.`,
      `${node} 原是领导者，现在被隔离。它追加了 ${values.length} 条别的节点都没有的写入。`,
    );
  }

  node(id: NodeId): NodeMoment {
    const found = this.now.nodes.find((node) => node.id === id);
    if (found === undefined) throw new RangeError(`${id} is not a node of this experiment`);
    return found;
  }

  term(id: NodeId): number {
    return this.node(id).term;
  }

  /** The voters of a leader but itself, in the order of their names. */
  followers(leader: NodeId): readonly NodeId[] {
    return this.node(leader).voters.filter((node) => node !== leader);
  }
}

/** It leads, and has committed an entry of its own term. */
function leaderIn({ nodes }: Moment, others: readonly NodeId[]): NodeId | undefined {
  return nodes.find(
    ({ id, role, state, term, commitIndex, entries }) =>
      role === 'leader' &&
      state === 'up' &&
      !others.includes(id) &&
      entries.some((entry) => entry.term === term && entry.index <= commitIndex),
  )?.id;
}
