/**
 * A scenario in which each node has its own clock (docs/reference/scenario-files.md#separate-clocks). A clock runs, and a message
 * arrives, only if a line says so. The scenario thus chooses who leads and who has which entries, whatever the
 * nodes' timeouts and messages are.
 */

/** What a run can need, in the order of an assignment's parts: no writes, writes, a restart, a snapshot. */
export const topics = ['election', 'replication', 'persistence', 'snapshots'] as const;
export type Topic = (typeof topics)[number];

export const goals = ['campaigns', 'commits', 'catches-up'] as const;

/** What happens to the messages of a line instead of their delivery. */
export interface Interference {
  readonly how: 'hold' | 'drop';
  readonly what: 'requests' | 'responses';
}

/** The node's clock runs, and it can reach only its peers. */
interface OnClock {
  readonly node: string;
  readonly peers: readonly string[];
}

export type ClockedAction = { readonly isOptional?: boolean } & (
  | ({ readonly kind: 'elect' } & OnClock)
  | ({ readonly kind: 'until'; readonly goal: (typeof goals)[number] } & OnClock)
  | ({
      readonly kind: 'exchange';
      readonly roundTrips: number;
      readonly interference?: Interference | undefined;
    } & OnClock)
  | ({ readonly kind: 'pass-time'; readonly ms: number } & OnClock)
  | { readonly kind: 'send'; readonly node: string; readonly count: number }
  | { readonly kind: 'kill' | 'power-cut' | 'restart' | 'snapshot'; readonly node: string }
  | { readonly kind: 'release' | 'wait-leader' | 'converge' }
);
export type ClockedActionOf<Kind extends ClockedAction['kind']> = ClockedAction & { readonly kind: Kind };

export interface ClockedScenario {
  readonly nodes: number;
  /** Determines the nodes' random numbers. */
  readonly seed: number;
  /** If set, each node takes a snapshot whenever it has applied this many entries. */
  readonly compactEvery?: number | undefined;
  readonly actions: readonly ClockedAction[];
}

/** The settings of the nodes that take their timeouts from the lab. */
export const clockedTimes = { heartbeatMs: 50, electionMs: [300, 600] as [number, number] };

const topicOfAction: Readonly<Partial<Record<ClockedAction['kind'], Topic>>> = {
  send: 'replication',
  converge: 'replication',
  restart: 'persistence',
  snapshot: 'snapshots',
};

export function isAfter(topic: Topic, other: Topic): boolean {
  return topics.indexOf(topic) > topics.indexOf(other);
}

/** Returns the last topic that the scenario needs. */
export function topicOf({ compactEvery, actions }: ClockedScenario): Topic {
  if (compactEvery !== undefined) return 'snapshots';
  return topics.findLast((topic) => actions.some(({ kind }) => topicOfAction[kind] === topic)) ?? 'election';
}

/** Returns the scenario without what belongs to later topics. */
export function upToTopic(scenario: ClockedScenario, topic: Topic): ClockedScenario {
  const actions = scenario.actions.flatMap((action): ClockedAction[] => {
    if (!isAfter(topicOfAction[action.kind] ?? 'election', topic)) return [action];
    return action.kind === 'converge' ? [{ kind: 'wait-leader' }] : [];
  });
  return { ...scenario, actions, compactEvery: topic === 'snapshots' ? scenario.compactEvery : undefined };
}
