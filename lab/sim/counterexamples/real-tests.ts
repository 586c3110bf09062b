/** The tests with separate clocks for real nodes, where each run takes far longer than in the simulator. */
import { builtInText } from '../../scenario/catalogue.ts';
import { listNeighbours } from '../../scenario/generate/separate-clocks/list-neighbours.ts';
import { neighbourMoves } from '../../scenario/generate/separate-clocks/neighbour-moves.ts';
import { scenarioFrom } from '../../scenario/parse-scenario.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { raftTopics, type Topic, topicOf } from '../../scenario/topics.ts';
import { byWeight, inTurns } from './choose-neighbours.ts';
import { readScenarios, realScenarios } from './handwritten.ts';
import {
  type CounterexampleTest,
  generatedNames,
  type NamedTest,
  neighbourOf,
  testNamed,
  thoroughEffort,
  topicIn,
} from './tests.ts';

/** How many of each kind follow the handwritten scenarios of a topic, if there is time. */
const generated = { neighbours: 40, episodes: 16 };
/** These can show only a stall, which is no failure on a stepped clock. */
const aboutProgress = ['election/first-leader', 'election/failover', 'election/split-vote'];
const aboutSafety = realScenarios.filter(({ name }) => !aboutProgress.includes(name));
const writesScale = 12;
const {
  place: _place,
  point: _point,
  stall: _stall,
  'long-stall': _long,
  ...movesWithoutStalls
} = neighbourMoves;

/** Returns the handwritten scenarios, and then the generated ones. The topics take turns, because time may end the list. */
export function usualRealTests(isThorough: boolean): CounterexampleTest[] {
  const effort = isThorough ? thoroughEffort : 1;
  const variations = raftTopics.flatMap((topic) => [
    neighboursIn(topic, effort * generated.neighbours),
    generatedNames(topic, 'episode', effort * generated.episodes).flatMap((name) =>
      expanded(testNamed(name)),
    ),
  ]);
  const byTopic = Map.groupBy(aboutSafety, ({ topic }) => topic).values();
  const handwritten = inTurns(byTopic).map((each): CounterexampleTest => ({ kind: 'handwritten', ...each }));
  return [...handwritten, ...inTurns(variations)];
}

/**
 * Returns what real nodes run for a part of a rubric: only handwritten scenarios. With the nodes' random timeouts, a
 * generated one shows its harm by chance, and a grade would differ between runs.
 * @param simulated what the simulator runs for that part
 */
export function gradedRealNames(simulated: readonly string[], hasReads: boolean): string[] {
  const topics = new Set(simulated.map(topicIn));
  return aboutSafety
    .filter((each) => (readScenarios.includes(each) ? hasReads : topics.has(each.topic)))
    .map(({ name }) => name);
}

/** Returns the runs that a name stands for on real nodes. */
export function expanded(test: NamedTest | undefined): CounterexampleTest[] {
  if (test === undefined || test.kind === 'search') return [];
  const handwritten = realScenarios.find(({ name }) => name === test.name);
  if (handwritten !== undefined) return [{ kind: 'handwritten', ...handwritten }];
  return test.kind === 'neighbours' ? neighboursIn(test.topic, test.count) : [test];
}

/** Unlike in the simulator, no trial run tells which neighbours can differ, because it would cost as much as one of them. */
function neighboursIn(topic: Topic, count: number): CounterexampleTest[] {
  const candidates = realScenarios
    .filter((opening) => opening.topic === topic)
    .flatMap((opening) =>
      listNeighbours(
        topic,
        { name: opening.name, text: builtInText(opening.name) },
        undefined,
        movesWithoutStalls,
      ).map((neighbour) => ({ ...neighbour, opening, place: undefined })),
    );
  return byWeight(candidates)
    .slice(0, count)
    .map(({ opening, name }) => neighbourOf(opening, name));
}

/**
 * Real nodes have no goroutines to stall, but they have disks. So each restart follows a power cut, which shrinking
 * removes if the harm does not need it. And many keep a few dozen entries behind a snapshot, so a follower must lack more
 * than that to be sent one.
 */
export function forRealNodes(scenario: Scenario): Scenario {
  const scale = topicOf(scenario) === 'snapshots' ? writesScale : 1;
  const lines = scenario.actions.flatMap(({ kind, text }, at) => {
    if (kind === 'send') return text.replace(/\b[3-8](?= writes)/, (count) => String(scale * Number(count)));
    if (kind === 'stall' || kind === 'resume') return [];
    const cut = text.replace(/^(?:try )?restart (n\d)$/, 'power-cut $1');
    const isCut = scenario.actions.slice(0, at).some((earlier) => earlier.text.endsWith(cut));
    return cut === text || isCut ? text : [`try ${cut}`, text];
  });
  return scenarioFrom(scenario, lines);
}
