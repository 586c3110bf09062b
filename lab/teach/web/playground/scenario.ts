/** A scenario is a scripted, narrated experiment that demonstrates one situation in Raft. */
import type { Moment, NodeMoment } from '../../../explain/diagram/moment.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import { nsPerMs } from '../../../sim/world/virtual-time.ts';
import type { Text } from '../../../explain/story/text.ts';
import type { PlaygroundAction, Setup } from './actions.ts';
import type { Experiment } from './experiment.ts';

export interface PlaygroundScenario {
  /** The identifier used in links. */
  readonly name: string;
  readonly title: Text;
  /** A review exercise that is shown at the end. */
  readonly exercise: Text;
  readonly solution: Text;
  /** The section of the Raft paper or thesis to read. */
  readonly section: string;
  /** The number of the course assignment that covers this topic. */
  readonly lab: keyof typeof labs;
  /** Settings that override the default setup. If a seed is given, it is the first seed to be tried. */
  readonly setup?: Partial<Setup>;
  /** The script, which performs the actions and narrates the steps. */
  readonly script: (driver: ScenarioDriver) => Promise<void>;
  /**
   * Returns whether the run showed what the scenario is meant to demonstrate. If not, the scenario is rerun
   * with the next seed.
   */
  readonly isReproduced: (experiment: Experiment) => boolean;
}

/** The name of the documentation page for each lab assignment of the course, by assignment number. */
export const labs = {
  1: '1-election',
  2: '2-replication',
  3: '3-persistence',
  4: '4-reads',
  5: '5-retries-and-snapshots',
  6: '6-membership',
} as const;

/** One sentence of narration, and the virtual time at which it is shown. */
export interface ScenarioStep {
  readonly atNs: number;
  readonly sentence: Text;
}

const stepMs = 2;
const timeoutMs = 30_000;

/**
 * The API for scenario scripts. Scripts wait for cluster states instead of fixed times, so they do not depend
 * on exact timing.
 */
export class ScenarioDriver {
  readonly experiment: Experiment;
  readonly steps: ScenarioStep[] = [];

  constructor(experiment: Experiment) {
    this.experiment = experiment;
  }

  get now(): Moment {
    return this.experiment.moments.at(this.experiment.nowNs);
  }

  do(...acts: readonly PlaygroundAction[]): void {
    for (const act of acts) this.experiment.do(act);
  }

  /**
   * Adds a narration step at the current time. Time then advances slightly, so that later actions come after
   * the step.
   */
  async narrate(en: string, zh: string): Promise<void> {
    this.steps.push({ atNs: this.experiment.nowNs, sentence: { en, zh } });
    await this.wait(stepMs);
  }

  async wait(ms: number): Promise<void> {
    await this.experiment.runTo(this.experiment.nowNs + ms * nsPerMs);
  }

  /**
   * Advances time until the condition is true.
   * @throws Error after 30 seconds of virtual time
   */
  async until(condition: (moment: Moment) => boolean): Promise<void> {
    const untilNs = this.experiment.nowNs + timeoutMs * nsPerMs;
    while (!condition(this.now)) {
      if (this.experiment.nowNs > untilNs) throw new Error(`timed out waiting for: ${String(condition)}`);
      await this.wait(stepMs);
    }
  }

  /**
   * Waits for a leader that has committed an entry of its own term, and returns it. The nodes in `others` are
   * ignored.
   */
  async leader(...others: readonly NodeId[]): Promise<NodeId> {
    await this.until((moment) => leaderIn(moment, others) !== undefined);
    return leaderIn(this.now, others) ?? '';
  }

  /** Waits until one of the nodes is elected, even if it has not committed anything yet. */
  async winner(nodes: readonly NodeId[]): Promise<NodeId> {
    const leads = (node: NodeId): boolean => this.node(node).role === 'leader';
    await this.until(() => nodes.some(leads));
    return nodes.find(leads) ?? '';
  }

  /** Waits until at least two nodes are candidates in the same term. */
  async splitVote(): Promise<{ readonly nodes: readonly NodeId[]; readonly term: number }> {
    const found = (): readonly NodeMoment[] => {
      const candidates = this.now.nodes.filter(({ role }) => role === 'candidate');
      const splitVote = candidates.map(({ term }) => candidates.filter((node) => node.term === term));
      return splitVote.find(({ length }) => length > 1) ?? [];
    };
    await this.until(() => found().length > 1);
    return { nodes: found().map(({ id }) => id), term: found()[0]?.term ?? 0 };
  }

  /** Isolates a leader, and sends it writes that it cannot replicate. */
  async isolateAndWrite(node: NodeId, ...values: readonly string[]): Promise<void> {
    this.do({ do: 'isolate', node });
    await this.wait(20);
    const last = this.node(node).lastIndex + values.length;
    for (const value of values) this.do({ do: 'write', node, key: 'x', value });
    await this.until(() => this.node(node).lastIndex >= last);
    await this.narrate(
      `The leader ${node} is isolated. It appends ${values.length} writes that it cannot replicate.`,
      `领导者 ${node} 被隔离。它追加了 ${values.length} 条无法复制的写入。`,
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

  /** Returns the voters in the leader's configuration, except the leader itself. */
  followers(leader: NodeId): readonly NodeId[] {
    return this.node(leader).voters.filter((node) => node !== leader);
  }
}

/**
 * Returns a running leader that has committed an entry of its own term. The nodes in `others` are ignored.
 */
function leaderIn({ nodes }: Moment, others: readonly NodeId[]): NodeId | undefined {
  return nodes.find(
    ({ id, role, state, term, commitIndex, entries }) =>
      role === 'leader' &&
      state === 'up' &&
      !others.includes(id) &&
      entries.some((entry) => entry.term === term && entry.index <= commitIndex),
  )?.id;
}
