/** Decides which neighbours of some scenarios are worth a run on this program, and in which order. */
import { seededRandom } from '@raft-lab/workloads';
import { builtInText } from '../../scenario/catalogue.ts';
import { type Neighbour, listNeighbours } from '../../scenario/generate/separate-clocks/list-neighbours.ts';
import { neighbourMoves } from '../../scenario/generate/separate-clocks/neighbour-moves.ts';
import { parseScenario, scenarioFrom } from '../../scenario/parse-scenario.ts';
import { searchLoop } from '../../search/search-loop.ts';
import type { PerformedAction } from '../clocked/run-clocked.ts';
import type { Place } from '../clocked/clocked-cluster.ts';
import type { ClockedSimulator } from '../simulator/simulator.ts';
import { nextTurn } from '../world/virtual-time.ts';
import { type HandwrittenScenario, situations } from './handwritten.ts';
import { type CounterexampleTest, neighbourOf } from './tests.ts';

interface Candidate extends Neighbour {
  readonly opening: HandwrittenScenario;
  /** Where its stall holds a goroutine. */
  readonly place: Place | undefined;
}

export interface NeighbourOptions {
  readonly count: number;
  readonly hasStalls: boolean;
  /** Whether the second steps come first, because a node is known to go wrong in these scenarios. */
  readonly isAimed?: boolean;
}

/** An ordinary solution needs a third of this for one scenario. */
const workPerProbe = 1.5e7;
/** The neighbours of a scenario that waits this long would cost more than they show. */
const longWaitMs = 60_000;

/** The result depends only on the program and the arguments. */
export async function chooseNeighbours(
  simulator: ClockedSimulator,
  openings: readonly HandwrittenScenario[],
  { count, hasStalls, isAimed = false }: NeighbourOptions,
  signal: AbortSignal,
): Promise<CounterexampleTest[]> {
  const varied = openings.filter((each) => !hasLongWait(each));
  const probes = searchLoop(varied, (opening) => probe(simulator, opening), {
    signal,
    workMax: workPerProbe * varied.length,
    workOf: ({ work }) => work,
  });
  const candidates: Candidate[] = [];
  for await (const each of probes) candidates.push(...each.candidates);
  const isFirst = ({ move, opening }: Candidate): boolean =>
    move === neighbourMoves.decides
      ? isAimed || situations.includes(opening)
      : move === neighbourMoves.point && situations.includes(opening) && stallsIn(opening) === 1;
  const ordered = byWeight(candidates);
  const first = ordered.filter(isFirst).slice(0, count / 2);
  const tests = new Map<string, CounterexampleTest>();
  for (const opening of openings.filter((each) => situations.includes(each)))
    if (hasStalls || stallsIn(opening) === 0) tests.set(opening.name, neighbourOf(opening, undefined));
  for (const candidate of [...first, ...ordered]) {
    if (tests.size >= count) break;
    // Different moves can give the same lines, as when either of two equal ones is left out.
    const { text, actions } = candidate.scenario();
    if (!tests.has(text) && (hasStalls || actions.every(({ kind }) => kind !== 'stall')))
      tests.set(text, neighbourOf(candidate.opening, candidate.name));
  }
  return [...tests.values()].slice(0, count);
}

function hasLongWait({ name }: HandwrittenScenario): boolean {
  const { actions } = parseScenario(builtInText(name), { file: name });
  return actions.some(
    (action) => (action.kind === 'sleep' || action.kind === 'run-for') && action.ms >= longWaitMs,
  );
}

function stallsIn({ name }: HandwrittenScenario): number {
  return builtInText(name).match(/^try stall/gm)?.length ?? 0;
}

/** Runs the scenario without its stalls and its last line, to see which lines succeed, and which places they reach. */
async function probe(
  simulator: ClockedSimulator,
  opening: HandwrittenScenario,
): Promise<{ readonly work: number; readonly candidates: Candidate[] }> {
  await nextTurn();
  const { name, topic } = opening;
  const text = builtInText(name);
  const scenario = parseScenario(text, { file: name });
  const kept = [...scenario.actions.entries()].slice(0, -1).filter(([, { kind }]) => kind !== 'stall');
  const lines = kept.map(([, action]) => (action.isOptional ? action.text : `try ${action.text}`));
  const {
    performed = [],
    calls = [],
    work = 0,
  } = lines.length === 0 ? {} : await simulator.runClocked(scenarioFrom(scenario, lines));
  // A stall concerns the line after it.
  const lineAt = (at: number): PerformedAction | undefined => performed[kept.findIndex(([own]) => own >= at)];
  const candidates = listNeighbours(topic, { name, text }).flatMap((neighbour): Candidate[] => {
    const { move, at, stall } = neighbour;
    if (move.needsVersions === true && calls[0]?.input.version === undefined) return [];
    const line = lineAt(at);
    const places = line?.reached.get(stall?.nodes ?? '')?.filter(({ kind }) => kind === stall?.point);
    const place = places?.[(stall?.ordinal ?? 1) - 1];
    const canDiffer =
      stall === undefined ? move.needsSuccess !== true || line?.hasSucceeded === true : place !== undefined;
    return canDiffer ? [{ ...neighbour, opening, place }] : [];
  });
  return { work, candidates };
}

/** The moves take turns by their weights. Within one move, so do the places of its stalls, or else the scenarios. */
export function byWeight(candidates: readonly Candidate[]): Candidate[] {
  const shuffled = seededRandom(1).sample(candidates, candidates.length);
  return [...Map.groupBy(shuffled, ({ move }) => move)]
    .flatMap(([{ weight }, ofMove]) =>
      inTurns(Map.groupBy(ofMove, ({ place, opening }) => place ?? opening).values()).map(
        (candidate, position) => ({ candidate, due: (position + 1) / weight }),
      ),
    )
    .toSorted((a, b) => a.due - b.due)
    .map(({ candidate }) => candidate);
}

export function inTurns<Item>(groups: Iterable<readonly Item[]>): Item[] {
  return [...groups]
    .flatMap((group) => group.map((item, turn) => ({ item, turn })))
    .toSorted((a, b) => a.turn - b.turn)
    .map(({ item }) => item);
}
