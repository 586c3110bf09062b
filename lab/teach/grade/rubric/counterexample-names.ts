import type { Topic } from '../../../scenario/topics.ts';
import { generatedNames, topicIn } from '../../../sim/counterexamples/tests.ts';
import type { Part, Rubric } from './rubric.ts';

/** Whether the rubric grades simulated course code only by the course's tests and by counterexamples. */
export function hasScenariosThroughout({ parts }: Pick<Rubric, 'parts'>): boolean {
  return parts.every(({ scenarios }) => scenarios !== undefined);
}

export function lastTopicOf({ scenarios = [] }: Part): Topic | undefined {
  return topicIn(scenarios.at(-1) ?? '');
}

/** Whether the part has episodes. Released rubrics have none, and no aimed search either. */
export function hasEpisodes({ scenarios = [] }: Part): boolean {
  return scenarios.some((name) => name.includes('/episode-'));
}

/** Returns the topics in which the part has neighbours. */
export function topicsWithNeighbours({ scenarios = [] }: Part): Topic[] {
  return scenarios.flatMap((name) => (name.includes('/neighbours-') ? (topicIn(name) ?? []) : []));
}

/** Returns the tests of the stage `scenarios` for a part. In other rubrics, the search is a job of its own. */
export function counterexampleNames(rubric: Pick<Rubric, 'parts'>, part: Part): string[] {
  const [topic = 'election', { scenarios = [], search }] = [lastTopicOf(part), part];
  const seeds =
    hasScenariosThroughout(rubric) && topic !== 'election' && !hasEpisodes(part) ? search?.seeds : undefined;
  return [...scenarios, ...generatedNames(topic, 'search', seeds ?? 0)];
}
