/** The variations of a scenario on one clock. A bug is often one step away from a situation that is known to be dangerous. */
import type { ScenarioLine } from '../scenario.ts';
import { isRequest } from '../fault-traits.ts';
import type { EpisodeWriter } from './episode-writer.ts';
import { someCut } from './fault-moves.ts';
import { weighted } from './move.ts';
import { type Variation, vary } from './variation.ts';

type Neighbour = Variation<EpisodeWriter>;

/** A fault of some nodes, which are the pattern's group. */
const simpleFault =
  /^try (?:isolate|kill|stop|power-cut|pause) (?!all\b)(\S+(?: (?!from |by |as )\S+)*)(?: by \S+)?(?: as \S+)?$/;
const ending = /^try (?:heal|restart|resume|end)\b/;
/** A line that changes the cluster's state, or waits for a change. */
const step = /^(?:sleep|try (?!let |latency|add|wait done))/;

function instead(
  kind: 'partition' | 'kill' | 'power-cut' | 'pause',
  fault: (nodes: string, episode: EpisodeWriter) => string,
): Neighbour {
  return {
    kinds: [kind],
    matches: simpleFault,
    ending: 'try end other',
    endsBefore: ending,
    rewrite: (line, episode) => [`try ${fault(simpleFault.exec(line)?.[1] ?? 'leader', episode)} as other`],
  };
}

const otherFaults: readonly Neighbour[] = [
  { kinds: ['power-cut'], matches: /^try kill /, rewrite: (line) => [line.replace('kill', 'power-cut')] },
  instead('partition', (nodes, episode) => `isolate ${nodes} by ${someCut(episode)}`),
  instead(
    'partition',
    (nodes, { random }) => `cut ${random.pick([`${nodes} -> all`, `all -> ${nodes}`])} by hold`,
  ),
  instead('kill', (nodes) => `kill ${nodes}`),
  instead('power-cut', (nodes) => `power-cut ${nodes}`),
  instead('pause', (nodes) => `pause ${nodes}`),
];

const learners: readonly Neighbour[] = [
  // A learner takes the place of a follower.
  {
    kinds: ['membership'],
    needs: ['spares', 'learners'],
    weight: 2,
    matches: /^try let \S+ = (?:follower|minority except)\b/,
    rewrite: (line) => learnerNamed(line.split(' ')[2] ?? 'a'),
  },
  // A learner stays with the nodes that are cut off.
  {
    kinds: ['membership'],
    needs: ['spares', 'learners'],
    weight: 2,
    matches: /^try isolate (?!.*\bfrom\b)/,
    rewrite: (line) => [...learnerNamed('beside'), line.replace('isolate', 'isolate beside')],
  },
];

function learnerNamed(name: string): string[] {
  return [`let ${name} = spare`, `add-learner ${name}`, 'wait done within 6 timeouts'].map(
    (line) => `try ${line}`,
  );
}

/** A further step that does no harm by itself, but stops a repair or puts a wrong state on disk. */
const furtherSteps: readonly Neighbour[] = [
  {
    kinds: ['partition'],
    weight: 2,
    matches: step,
    ending: 'try end loss',
    endsBefore: /^try (?:converge|read-back|end$)/,
    rewrite: (line, episode) => [line, `try isolate leader by ${someCut(episode)} as loss`],
  },
  {
    kinds: ['kill'],
    weight: 2,
    matches: step,
    rewrite: (line, { random }) => [line, `try restart ${random.pick(['leader', 'followers', 'all'])}`],
  },
  { kinds: ['snapshot'], matches: step, rewrite: (line) => [line, 'try snapshot all'] },
];

const timings: readonly Neighbour[] = [
  { weight: 2, matches: /^(?:sleep|try (?!let |latency|add|heal|restart|resume|end))/, rewrite: () => [] },
  {
    weight: 2,
    matches: step,
    rewrite: (line, { random }) => [`sleep ${random.pick([0.02, 0.05, 0.1, 0.4, 1.2])} timeouts`, line],
  },
];

const variations = [...otherFaults, ...learners, ...furtherSteps, ...timings];

/** Changes the episode's lines in one to three places. */
export function varyLines(episode: EpisodeWriter): void {
  const { random, lines } = episode;
  const fitting = variations.filter(
    (move) => episode.allows(move) && lines.some((line) => move.matches.test(line)),
  );
  for (const move of random.sample(weighted(fitting), random.pick([1, 1, 2, 3]))) vary(episode, move);
}

/** Returns a line of a handwritten scenario in a form that cannot end the episode, or wait for long. */
export function withoutDemands(action: ScenarioLine): string[] {
  const { text, kind } = action;
  if (text.startsWith('try ') || kind === 'sleep' || kind === 'quiet') return [text];
  const waits =
    (kind === 'perform' || (kind === 'wait' && action.until !== 'progress')) && action.withinMs === undefined;
  if (waits) return [`try ${text} within 6 timeouts`];
  return kind === 'inject' && isRequest(action.fault)
    ? [`try ${text}`, 'try wait done within 12 timeouts']
    : [`try ${text}`];
}
