/** The tests that look for counterexamples. The name of a test determines its run. */
import { type Neighbour, listNeighbours } from '../../scenario/generate/separate-clocks/list-neighbours.ts';
import {
  type HandwrittenScenario,
  allScenarios,
  handwrittenScenarios,
  limitScenarios,
  openings,
  raceScenarios,
  realScenarios,
  situations,
} from './handwritten.ts';
import { type Topic, isServiceTopic, topics } from '../../scenario/topics.ts';
import { builtInText } from '../../scenario/catalogue.ts';
import { drawClockedEpisode } from '../../scenario/generate/separate-clocks/draw-clocked-episode.ts';
import { withFinalCheck } from '../../scenario/generate/separate-clocks/final-check.ts';
import { parseScenario } from '../../scenario/parse-scenario.ts';
import type { Scenario } from '../../scenario/scenario.ts';

export type CounterexampleTest =
  | ({ readonly kind: 'handwritten' } & HandwrittenScenario)
  | {
      readonly kind: 'episode' | 'search';
      readonly name: string;
      readonly topic: Topic;
      readonly seed: number;
      /** The name of the scenario that an episode varies. */
      readonly opening?: string | undefined;
    }
  | {
      readonly kind: 'neighbour';
      readonly name: string;
      readonly topic: Topic;
      readonly opening: string;
      /** Without one, the scenario runs as it is. */
      readonly move: string | undefined;
    };

/** Stands for this many tests of the kind `neighbour`. Which ones depends on the program. */
export interface NeighbourSearch {
  readonly kind: 'neighbours';
  readonly name: string;
  readonly topic: Topic;
  readonly count: number;
  readonly hasStalls: boolean;
}

/** What a name in a rubric, or after `--only`, can mean. */
export type NamedTest = CounterexampleTest | NeighbourSearch;

/** The episodes of `verify` on course code. The built-in rubrics for courses have the same. */
export const usualEpisodes: Readonly<Record<Topic, number>> = {
  election: 32,
  replication: 40,
  persistence: 20,
  snapshots: 52,
  kv: 60,
  'kv-snapshots': 48,
};

/** Rare bugs need an order of magnitude more episodes, not a few more. */
export const thoroughEffort = 10;

/** The neighbours of `verify` on course code. */
export const usualNeighbours: Readonly<Record<Topic, number>> = {
  election: 50,
  replication: 110,
  persistence: 40,
  snapshots: 140,
  kv: 110,
  'kv-snapshots': 65,
};

/** Adds the final check to a handwritten scenario or an episode of a service. Its neighbours always have it. */
const finalSuffix = '/final';

export function generatedNames(topic: Topic, kind: 'episode' | 'search', count = 0): string[] {
  return Array.from({ length: count }, (_, at) => `${topic}/${kind}-${at + 1}`);
}

export function scenarioNames(topic: Topic, episodes: number, hasLimits = true, neighbours = 0): string[] {
  const namesIn = (all: readonly HandwrittenScenario[]): string[] =>
    all.filter((each) => each.topic === topic).map(({ name }) => name);
  const generated = generatedNames(topic, 'episode', episodes);
  return [
    ...namesIn([...handwrittenScenarios, ...(hasLimits ? limitScenarios : [])]),
    // A bug may show in every final check. So that check is no part of a handwritten test, and can only set a cap.
    ...(neighbours > 0 && isServiceTopic(topic)
      ? [...namesIn(handwrittenScenarios), ...generated].map((name) => name + finalSuffix)
      : generated),
    ...(neighbours > 0 ? [`${topic}/neighbours-${neighbours}`] : []),
  ];
}

export function topicIn(name: string): Topic | undefined {
  return topics.find((topic) => name.startsWith(`${topic}/`));
}

export function variationOf({ name, topic }: HandwrittenScenario, seed: number): CounterexampleTest {
  return { kind: 'episode', name: `${name}/${seed}`, topic, seed, opening: name };
}

export function neighbourOf(
  { name, topic }: HandwrittenScenario,
  move: string | undefined,
): CounterexampleTest {
  return {
    kind: 'neighbour',
    name: move === undefined ? name : `${name}/${move}`,
    topic,
    opening: name,
    move,
  };
}

function neighbourNamed(name: string): CounterexampleTest | undefined {
  const [, stem, move] = /^([^/]+\/[^/]+)(?:\/([a-z].*))?$/.exec(name) ?? [];
  const opening = [...(move === undefined ? situations : allScenarios), ...realScenarios].find(
    (each) => each.name === stem,
  );
  if (opening === undefined) return undefined;
  const exists = move === undefined || neighbourIn(opening.topic, opening.name, move) !== undefined;
  return exists ? neighbourOf(opening, move) : undefined;
}

function neighbourIn(topic: Topic, name: string, move: string): Neighbour | undefined {
  return listNeighbours(topic, { name, text: builtInText(name) }, move)[0];
}

function finalTestNamed(name: string): CounterexampleTest | undefined {
  const test = testNamed(name.slice(0, -finalSuffix.length));
  if (test === undefined || !isServiceTopic(test.topic) || test.name.endsWith(finalSuffix)) return undefined;
  if (test.kind === 'handwritten') return { ...neighbourOf(test, undefined), name };
  return test.kind === 'episode' ? { ...test, name } : undefined;
}

export function testNamed(name: string): NamedTest | undefined {
  if (name.endsWith(finalSuffix)) return finalTestNamed(name);
  const handwritten = [...handwrittenScenarios, ...limitScenarios].find((each) => each.name === name);
  if (handwritten !== undefined) return { kind: 'handwritten', ...handwritten };
  const neighbour = neighbourNamed(name);
  if (neighbour !== undefined) return neighbour;
  const [, stem, digits] = /^(.+[-/])([1-9]\d{0,8})$/.exec(name) ?? [];
  const [topic, seed] = [topicIn(name), Number(digits)];
  if (topic === undefined) return undefined;
  const opening = openings.find((each) => stem === `${each.name}/`);
  if (opening !== undefined) return variationOf(opening, seed);
  if (stem === `${topic}/neighbours-`)
    return { kind: 'neighbours', name, topic, count: seed, hasStalls: true };
  // Every plan of the search has writes, and the lab's own clients.
  if (stem === `${topic}/search-` && topic !== 'election' && !isServiceTopic(topic))
    return { kind: 'search', name, topic, seed };
  return stem === `${topic}/episode-` ? { ...episodeOf(topic, seed), name } : undefined;
}

/** One episode in four is all random. In the others, the openings take turns, and a race gets three. */
function episodeOf(topic: Topic, number: number): CounterexampleTest {
  const turns = [...raceScenarios, ...handwrittenScenarios, ...raceScenarios, ...raceScenarios].filter(
    (each) => each.topic === topic,
  );
  const turn = number - Math.ceil(number / 4);
  const opening = number % 4 === 0 ? undefined : turns[turn % turns.length];
  if (opening === undefined) return { kind: 'episode', name: '', topic, seed: number };
  const countIn = (some: typeof turns): number => some.filter((each) => each === opening).length;
  return variationOf(
    opening,
    Math.floor(turn / turns.length) * countIn(turns) + countIn(turns.slice(0, (turn % turns.length) + 1)),
  );
}

export function hasFinalCheck(test: NamedTest): boolean {
  return test.kind === 'neighbour' ? isServiceTopic(test.topic) : test.name.endsWith(finalSuffix);
}

/** Returns the scenario of any test but a search. */
export function scenarioOf(test: NamedTest): Scenario {
  if (test.kind === 'neighbour') {
    const { topic, opening, move } = test;
    const neighbour = move === undefined ? undefined : neighbourIn(topic, opening, move);
    const scenario = neighbour?.scenario() ?? parseScenario(builtInText(opening), { file: opening });
    return hasFinalCheck(test) ? withFinalCheck(scenario) : scenario;
  }
  if (test.kind !== 'episode') return parseScenario(builtInText(test.name), { file: test.name });
  const { topic, seed, opening: name } = test;
  const opening = name === undefined ? undefined : { name, text: builtInText(name) };
  return drawClockedEpisode(topic, seed, opening, hasFinalCheck(test));
}
