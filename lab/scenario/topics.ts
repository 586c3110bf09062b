/** Which parts of Raft a scenario with separate clocks needs, and the same scenario without the later ones. */
import { scenarioFrom } from './parse-scenario.ts';
import type { Action } from './actions/action.ts';
import type { Scenario } from './scenario.ts';

/** What a run can need, in the order of an assignment's parts: no writes, writes, a restart, a snapshot. */
export const raftTopics = ['election', 'replication', 'persistence', 'snapshots'] as const;
/** A key-value service without and with snapshots. */
export const serviceTopics = ['kv', 'kv-snapshots'] as const;
export const topics = [...raftTopics, ...serviceTopics] as const;
export type Topic = (typeof topics)[number];

export function isAfter(topic: Topic, other: Topic): boolean {
  return topics.indexOf(topic) > topics.indexOf(other);
}

export function isServiceTopic(topic: Topic): boolean {
  return isAfter(topic, 'snapshots');
}

export function hasSnapshots(topic: Topic): boolean {
  return topic === 'snapshots' || topic === 'kv-snapshots';
}

/** Returns the last topic that the scenario needs. */
export function topicOf({ clerks, compactEvery, actions }: Scenario): Topic {
  if (clerks !== undefined) return compactEvery === undefined ? 'kv' : 'kv-snapshots';
  if (compactEvery !== undefined) return 'snapshots';
  return topics.findLast((topic) => actions.some((action) => topicOfAction(action) === topic)) ?? 'election';
}

/** Returns the scenario without what belongs to later topics. */
export function upToTopic(scenario: Scenario, topic: Topic): Scenario {
  const lines = scenario.actions.flatMap((action) => {
    if (!isAfter(topicOfAction(action), topic)) return action.text;
    return action.kind === 'converge' ? 'wait leader' : [];
  });
  return scenarioFrom(hasSnapshots(topic) ? scenario : { ...scenario, compactEvery: undefined }, lines);
}

function topicOfAction(action: Action): Topic {
  if (action.kind === 'inject' && action.fault.kind === 'snapshot') return 'snapshots';
  if (action.kind === 'restart') return 'persistence';
  return ['send', 'perform', 'read-back', 'converge'].includes(action.kind) ? 'replication' : 'election';
}
