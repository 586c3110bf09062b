import type { Topic } from '../../../scenario/topics.ts';
import { topicIn } from '../../../sim/counterexamples/tests.ts';
import type { Part, Rubric } from './rubric.ts';

/** Whether the rubric grades simulated course code only by the course's tests and by counterexamples. */
export function hasScenariosThroughout({ parts }: Pick<Rubric, 'parts'>): boolean {
  return parts.every(({ scenarios }) => scenarios !== undefined);
}

export function lastTopicOf({ scenarios = [] }: Part): Topic | undefined {
  return topicIn(scenarios.at(-1) ?? '');
}

/** A rubric without episodes has no aimed search either. */
export function hasEpisodes({ scenarios = [] }: Part): boolean {
  return scenarios.some((name) => name.includes('/episode-'));
}

/** Returns the topics in which the part has neighbours. */
export function topicsWithNeighbours({ scenarios = [] }: Part): Topic[] {
  return scenarios.flatMap((name) => (name.includes('/neighbours-') ? (topicIn(name) ?? []) : []));
}
