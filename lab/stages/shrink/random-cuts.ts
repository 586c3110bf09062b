/**
 * Large random edits for a wide round of shrinking. A real run takes up to a minute, so there is time for only a few
 * rounds, but a pool can try many candidates in each.
 */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import {
  actionsOf,
  isEnding,
  isName,
  keeping,
  removable,
  textOf,
  withFewerNodes,
  type Draft,
  type Spared,
} from './draft.ts';

const cutsPerRound = 24;
/** How much a failure needs is unknown, so the cuts range from bold to cautious. */
const keptShares = [0.25, 0.4, 0.55, 0.7];
/** For fewer lines, delta debugging is as quick. */
const linesMin = 7;
/** The demand for progress is what shows a stall. */
const spared: Spared = (action) =>
  isName(action) ||
  isEnding(action) ||
  action.kind === 'converge' ||
  (action.kind === 'wait' && action.until === 'progress');

export function* randomCuts(draft: Draft): Generator<Draft> {
  const positions = removable(draft, spared);
  if (positions.length < linesMin) return;
  const random = seededRandom(forkSeed(0, textOf(draft)));
  const actions = actionsOf(draft);
  const verbOf = (at: number): string | undefined => actions[at]?.verb;
  const verbs = [...new Set(positions.map(verbOf))];

  function withSomeVerbs(share: number): number[] {
    const kept = random.sample(verbs, Math.ceil(share * verbs.length));
    return positions.filter((at) => kept.includes(verbOf(at)));
  }

  function withoutOneRange(share: number): number[] {
    const kept = Math.floor(share * positions.length);
    return positions.toSpliced(random.int(0, kept), positions.length - kept);
  }

  for (let turn = 0; turn < cutsPerRound; turn += 1) {
    const cut = keeping(
      draft,
      spared,
      (turn % 2 === 0 ? withoutOneRange : withSomeVerbs)(random.pick(keptShares)),
    );
    yield (random.chance(0.5) ? withFewerNodes(cut)[0] : undefined) ?? cut;
  }
}
