/** Explains a violation found by the search, by listing responses that contradict each other. */
import type { Model } from '../model.ts';
import type { Operation } from '../operation.ts';
import type { Violation } from '../result.ts';
import { excerpt } from './excerpt.ts';
import { Shrinker } from './shrink.ts';
import { describeWithModel, sentence, phrasesOf } from './wording.ts';

/** If at most this many operations precede the violation, shrinking considers all of them at once. */
const mostShrunkWhole = 40;
/** In a longer history, shrinking starts with this many of the most recently completed operations. */
const windowLength = 32;
/**
 * An explanation shortens a long response to the part that differs from other responses. To find that part,
 * it compares the response with those of up to this many earlier operations.
 */
const comparedOperationsMax = 20;

/**
 * Shrinks an illegal history to a few contradictory responses, and returns them as a `Violation`.
 * @param operations sorted by call time.
 * @param completing the index of the operation at whose return the history became illegal; `undefined` for
 * the end of the history.
 */
export function explainStuck(
  model: Model,
  key: string,
  operations: readonly Operation[],
  completing: number | undefined,
): { readonly completing: number | undefined; readonly violation: Violation } {
  const stuck = completing === undefined ? undefined : operations[completing];
  const possible = operations.filter(({ outcome }) => outcome !== 'fail');
  const before = stuck === undefined ? possible : possible.filter(({ call }) => call <= stuck.return);
  const shrinker = new Shrinker(model, alongside(possible, before), before);
  const isWhole = before.length <= mostShrunkWhole;
  const window = new Set(isWhole ? before : latest(before));
  /** Whether every remaining response is needed to make the history non-linearizable. */
  let isMinimal = shrinker.shrink(window, Math.max(1, window.size >> 1));
  const others = before.filter((operation) => !window.has(operation));
  const isDone = isWhole || shrinker.shrink(others, others.length);
  // Now that older responses have been dropped, some of the recent ones may be unnecessary too.
  if (!isWhole && isDone) isMinimal = shrinker.shrink(shrinker.kept, 1);
  const kept = operations.filter((each) => shrinker.kept.has(each));
  const coreOperations = kept.filter((each) => isDone || window.has(each));
  const core = coreOperations.map(({ id }) => id);
  // The older responses that shrinking could not rule out before its budget ran out. The explanation gives
  // only their number.
  const support = kept.filter((each) => !isDone && !window.has(each)).map(({ id }) => id);
  const violation: Violation = {
    anomaly: 'no order',
    core,
    bounding: isMinimal || stuck === undefined ? core : [stuck.id],
    support,
    explain: (wording) => {
      const phrases = phrasesOf(wording);
      const on = key === '' ? '' : ` on key ${excerpt(key)}`;
      const index = operations.findLastIndex(({ id }) => id === core.at(-1));
      const neighbours = [
        ...coreOperations,
        ...operations.slice(Math.max(0, index - comparedOperationsMax), index),
      ];
      const others = neighbours.map((each) => describeWithModel(model, each));
      const sentences = coreOperations.map(
        (each) =>
          `${phrases.who(each)}: ${excerpt(describeWithModel(model, each), others)} (${phrases.began(each)}, ${phrases.ended(each)})`,
      );
      const given =
        support.length === 0
          ? 'regardless of when the others took effect'
          : `given ${support.length === 1 ? 'one other response' : `${support.length} other responses`}`;
      return sentence(
        `no order of the operations${on} explains these responses together, ${given}: ${sentences.join('; ')}.`,
      );
    },
  };
  return { completing: stuck?.id, violation };
}

/**
 * Returns the operations that were invoked before the last successful operation in `before` returned.
 * Shrinking must take them into account, because an operation in `before` may have observed their effects.
 */
function alongside(operations: readonly Operation[], before: readonly Operation[]): readonly Operation[] {
  let lastEnd = -Infinity;
  for (const operation of before) {
    if (operation.outcome === 'ok') lastEnd = Math.max(lastEnd, operation.return);
  }
  return operations.filter(({ call }) => call <= lastEnd);
}

function latest(before: readonly Operation[]): readonly Operation[] {
  return before
    .filter(({ outcome }) => outcome === 'ok')
    .sort((a, b) => a.return - b.return)
    .slice(-windowLength);
}
