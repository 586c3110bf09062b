/** Episodes with separate clocks (docs/reference/scenario-files.md#counterexamples). */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { type EpisodeDraft, openingDraft, scenarioOfDraft } from './draft.ts';
import type { Opening } from '../draw-episode.ts';
import type { Scenario } from '../../scenario.ts';
import { type Topic, isServiceTopic } from '../../topics.ts';
import { adjustments, variations, ordinalMax } from './variations.ts';
import { numberedNodes } from '../../node-ids.ts';
import { resize } from './resize.ts';
import { someMoves } from '../move.ts';
import { termRounds } from './term-rounds.ts';
import { withFinalCheck } from './final-check.ts';
import { vary } from '../variation.ts';

/** Mostly three, the cheapest size that survives a fault. Even sizes show a miscounted quorum. */
const sizes = [2, 3, 3, 3, 3, 4, 4, 5];
/** An even size tests only the quorums of Raft. */
const fits = (topic: Topic, size: number): boolean => size % 2 === 1 || !isServiceTopic(topic);

/** Varies a handwritten scenario, or random terms if there is none. The same arguments give the same episode. */
export function drawClockedEpisode(
  topic: Topic,
  seed: number,
  opening?: Opening,
  hasFinalCheck = false,
): Scenario {
  const random = seededRandom(forkSeed(seed, opening?.name ?? topic));
  const draft: EpisodeDraft = {
    random,
    topic,
    nodes: numberedNodes(random.pick(sizes.filter((size) => fits(topic, size)))),
    compactEvery: undefined,
    lines: [],
  };
  if (opening === undefined) termRounds(draft, random.int(3, 5));
  else beginWith(draft, opening, seed);
  if (topic === 'kv-snapshots') draft.compactEvery = random.int(2, 5);
  else if (random.chance(opening === undefined ? 0.6 : 0.15)) draft.compactEvery ??= random.int(2, 4);

  const fitting = variations.filter(
    ({ topics, matches }) =>
      topics?.includes(topic) !== false && draft.lines.some((line) => matches.test(line)),
  );
  const alphabet = someMoves(fitting, random.int(2, 5), random);
  // Each move can spoil the state that an opening prepares. So its first seeds get few, above all if it has a stall already.
  const movesMax = draft.lines.some((line) => line.startsWith('stall')) ? seed - ordinalMax : seed;
  const moves = opening === undefined ? random.int(5, 12) : Math.min(movesMax, random.pick([0, 1, 1, 2, 3]));
  for (let made = 0; made < moves && alphabet.length > 0; made += 1) vary(draft, random.pick(alphabet));

  if (hasFinalCheck) return withFinalCheck(scenarioOfDraft(draft, seed));
  if (isServiceTopic(topic)) readAtEachNode(draft);
  return scenarioOfDraft(draft, seed);
}

function beginWith(draft: EpisodeDraft, opening: Opening, seed: number): void {
  Object.assign(draft, openingDraft(opening, draft.topic, draft.random));
  // The places of a stall take turns.
  draft.lines = draft.lines.map((line) =>
    line.replace(/(?<=^stall.* )\d$/, (first) => String(1 + ((Number(first) + seed - 2) % ordinalMax))),
  );
  // The sizes take turns, so that a few seeds cover them. Every other seed keeps the size.
  const size = seed % 2 === 0 ? [draft.nodes.length === 5 ? 3 : 5, 4, 2][(seed / 2) % 3] : undefined;
  if (size !== undefined && fits(draft.topic, size)) resize(draft, size);
  for (const move of adjustments)
    draft.lines = draft.lines.flatMap((line) =>
      move.matches.test(line) && draft.random.chance(0.5) ? move.rewrite(line, draft) : line,
    );
}

/** Released rubrics have this in place of the final check. */
function readAtEachNode({ random, nodes, lines }: EpisodeDraft): void {
  for (const node of random.sample(nodes, 3))
    lines.push(`elect ${node} with all`, `call c1 get x at ${node}`, 'converge');
}
