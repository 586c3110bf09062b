/** Which parts of Raft a scenario with separate clocks needs, and the same scenario without the later ones. */
import { scenarioFrom } from './parse-scenario.ts';
import type { Action, Scenario } from './scenario.ts';

/** What a run can need, in the order of an assignment's parts: no writes, writes, a restart, a snapshot. */
export const topics = ['election', 'replication', 'persistence', 'snapshots'] as const;
export type Topic = (typeof topics)[number];

export function isAfter(topic: Topic, other: Topic): boolean {
  return topics.indexOf(topic) > topics.indexOf(other);
}

/** Returns the last topic that the scenario needs. */
export function topicOf({ compactEvery, actions }: Scenario): Topic {
  if (compactEvery !== undefined) return 'snapshots';
  return topics.findLast((topic) => actions.some((action) => topicOfAction(action) === topic)) ?? 'election';
}

/** Returns the scenario without what belongs to later topics. */
export function upToTopic(scenario: Scenario, topic: Topic): Scenario {
  const lines = scenario.actions.flatMap((action) => {
    if (!isAfter(topicOfAction(action), topic)) return action.text;
    return action.kind === 'converge' ? 'wait leader' : [];
  });
  return scenarioFrom(topic === 'snapshots' ? scenario : { ...scenario, compactEvery: undefined }, lines);
}

function topicOfAction(action: Action): Topic {
  if (action.kind === 'inject' && action.fault.kind === 'snapshot') return 'snapshots';
  if (action.kind === 'restart') return 'persistence';
  return ['send', 'perform', 'read-back', 'converge'].includes(action.kind) ? 'replication' : 'election';
}
