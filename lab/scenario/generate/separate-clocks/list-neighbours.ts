/** Lists the scenarios that differ from a handwritten one by a single move. */
import { seededRandom } from '@raft-lab/workloads';
import { type Choice, type NeighbourMove, neighbourMoves } from './neighbour-moves.ts';
import { type EpisodeDraft, nodesIn, openingDraft, scenarioOfDraft } from './draft.ts';
import { type Topic, isServiceTopic } from '../../topics.ts';
import type { Opening } from '../draw-episode.ts';
import type { Scenario } from '../../scenario.ts';
import { resize } from './resize.ts';
import { rewriteAt } from '../variation.ts';
import { secondSteps } from './second-steps.ts';

export interface Neighbour {
  /** The move, the number of the line, and the choice: `stall-4-n1-lock-2`. */
  readonly name: string;
  readonly move: NeighbourMove;
  /** The position of the line among the scenario's actions. */
  readonly at: number;
  readonly stall: Choice['stall'];
  readonly scenario: () => Scenario;
}

/** Most scenarios begin with a leader that all nodes follow. To vary that again and again would show nothing new. */
const preamble = /^elect n1 with n2 n3.*\n(?:send .*\n)?run n1 with n2 n3.*\n/;

/** @param only the name of the one neighbour that is wanted */
export function listNeighbours(
  topic: Topic,
  opening: Opening,
  only?: string,
  moves: Readonly<Record<string, NeighbourMove>> = neighbourMoves,
): Neighbour[] {
  const newDraft = (): EpisodeDraft => openingDraft(opening, topic, seededRandom(1));
  const draft = newDraft();
  const first = (preamble.exec(draft.lines.join('\n'))?.[0] ?? '').split('\n').length - 1;
  const all = Object.entries(moves).flatMap(([moveName, move]) =>
    draft.lines.flatMap((line, at) => {
      const stem = `${moveName}-${at + 1}`;
      if (at < first || only?.startsWith(stem) === false) return [];
      if (move.topics?.includes(topic) === false || !move.matches.test(line)) return [];
      return move.choices(line, draft, at).map((choice): Neighbour => ({
        name: choice.label === undefined ? stem : `${stem}-${choice.label}`,
        move,
        at,
        stall: choice.stall,
        scenario: () => varied(newDraft(), at, choice),
      }));
    }),
  );
  return all.filter(({ name }) => name === (only ?? name));
}

function varied(draft: EpisodeDraft, at: number, choice: Choice): Scenario {
  const [line = '', ...later] = draft.lines.slice(at);
  rewriteAt(draft.lines, at, choice);
  if (choice.others !== undefined) draft.lines = draft.lines.flatMap(choice.others);
  if (choice.size !== undefined) resize(draft, choice.size);
  // The move may have left a node wrong, so one of those that it concerns decides afterwards. They take turns.
  const concerned = nodesIn(choice.stall?.nodes ?? line);
  const node = concerned[at % concerned.length];
  if (node !== undefined && later.length > 0 && !isServiceTopic(draft.topic)) {
    const { leads = [], links = [] } = secondSteps(draft, node);
    draft.lines.splice(-1, 0, ...(draft.lines.length % 2 === 0 ? leads : links));
  }
  return scenarioOfDraft(draft);
}
