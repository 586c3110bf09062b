/** The tests that look for counterexamples. The name of a test determines its run. */
import { builtInText } from '../../scenario/catalogue.ts';
import { parseScenario } from '../../scenario/parse-scenario.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { topics, type Topic } from '../../scenario/topics.ts';
import { randomScenario } from './random-scenario.ts';
import { handwrittenScenarios, type HandwrittenScenario } from './handwritten.ts';

export type CounterexampleTest =
  | ({ readonly kind: 'handwritten' } & HandwrittenScenario)
  | {
      readonly kind: 'random' | 'search';
      readonly name: string;
      readonly topic: Topic;
      readonly seed: number;
    };

const randomScenarios: Readonly<Record<Topic, number>> = {
  election: 2,
  replication: 6,
  persistence: 4,
  snapshots: 8,
};

/** The seeds of the search in `verify`. The built-in rubric for courses has the same. */
export const usualSearchSeeds: Readonly<Record<Topic, number>> = {
  election: 0,
  replication: 1,
  persistence: 1,
  snapshots: 2,
};

export function generatedNames(topic: Topic, kind: 'random' | 'search', count: number): string[] {
  return Array.from({ length: count }, (_, at) => `${topic}/${kind}-${at + 1}`);
}

/** @param effort multiplies the number of random scenarios */
export function scenarioNames(topic: Topic, effort = 1): string[] {
  return [
    ...handwrittenScenarios.filter((each) => each.topic === topic).map(({ name }) => name),
    ...generatedNames(topic, 'random', effort * randomScenarios[topic]),
  ];
}

export function topicIn(name: string): Topic | undefined {
  return topics.find((topic) => name.startsWith(`${topic}/`));
}

export function testNamed(name: string): CounterexampleTest | undefined {
  const handwritten = handwrittenScenarios.find((each) => each.name === name);
  if (handwritten !== undefined) return { kind: 'handwritten', ...handwritten };
  const topic = topicIn(name);
  const [, kind, seed] = /^\w+\/(random|search)-([1-9]\d{0,8})$/.exec(name) ?? [];
  // Every plan of the search has writes.
  const exists = kind === 'random' || (kind === 'search' && topic !== 'election');
  return topic !== undefined && exists ? { kind, name, topic, seed: Number(seed) } : undefined;
}

/** Returns the scenario of a handwritten or a random test. */
export function scenarioOf(test: CounterexampleTest): Scenario {
  return test.kind === 'handwritten'
    ? parseScenario(builtInText(test.name), { file: test.name })
    : randomScenario(test.topic, test.seed);
}
