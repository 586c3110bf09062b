/** The handwritten scenarios with separate clocks. Journals store their names, so never remove one. */
import { readClockedScenario } from '../../../formats/plan/scenario/clocked-text.ts';
import { topics, type ClockedScenario, type Topic } from '../../../formats/plan/scenario/clocked.ts';
import { election } from './election.ts';
import { persistence } from './persistence.ts';
import { replication } from './replication.ts';
import { snapshots } from './snapshots.ts';
import type { ScenarioSource } from './source.ts';

export interface HandwrittenScenario extends ScenarioSource {
  /** The topic and the scenario's own name: `election/late-vote`. */
  readonly name: string;
  readonly topic: Topic;
}

export const handwrittenScenarios: readonly HandwrittenScenario[] = topics.flatMap((topic) =>
  Object.entries({ election, replication, persistence, snapshots }[topic]).map(([name, source]) => ({
    ...source,
    topic,
    name: `${topic}/${name}`,
  })),
);

export function compileHandwritten({ name, topic, text }: HandwrittenScenario): ClockedScenario {
  return readClockedScenario(`${text}\n${topic === 'election' ? 'wait leader' : 'converge'}`, name);
}
