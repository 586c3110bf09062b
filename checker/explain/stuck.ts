/** Explains a violation that the search found, by the answers that contradict each other there. */
import type { Model } from '../model.ts';
import type { Operation } from '../operation.ts';
import type { Violation } from '../result.ts';
import { excerpt } from './excerpt.ts';
import { Shrinker } from './shrink.ts';
import { inModelWords, sentence, speech } from './wording.ts';

/** Histories up to this length, counted to the answer at which they break, are shrunk as a whole. */
const mostShrunkWhole = 40;
/** In longer ones, this many operations that ended last are weakened first, and then the others. */
const windowLength = 32;
/**
 * A long answer is cut to the part in which it differs from the answers of the core and of this many
 * operations before it.
 */
const mostBeside = 20;

/**
 * @param operations by call.
 * @param completing the index of the operation at whose completion no order was left; `undefined` for the end
 * of the history.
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
  /** Whether no single one of the core can be left out. */
  let isMinimal = shrinker.shrink(window, Math.max(1, window.size >> 1));
  const others = before.filter((operation) => !window.has(operation));
  const isDone = isWhole || shrinker.shrink(others, others.length);
  // With less taken for granted, more of the window may have become dispensable.
  if (!isWhole && isDone) isMinimal = shrinker.shrink(shrinker.kept, 1);
  const kept = operations.filter((each) => shrinker.kept.has(each));
  const its = kept.filter((each) => isDone || window.has(each));
  const core = its.map(({ id }) => id);
  // Answers that are taken for granted: within its effort the shrinking could not do without them.
  const support = kept.filter((each) => !isDone && !window.has(each)).map(({ id }) => id);
  const violation: Violation = {
    anomaly: 'no order',
    core,
    bounding: isMinimal || stuck === undefined ? core : [stuck.id],
    support,
    explain: (wording) => {
      const say = speech(wording);
      const on = key === '' ? '' : ` on key ${excerpt(key)}`;
      const place = operations.findLastIndex(({ id }) => id === core.at(-1));
      const beside = [...its, ...operations.slice(Math.max(0, place - mostBeside), place)];
      const others = beside.map((each) => inModelWords(model, each));
      const sentences = its.map(
        (each) =>
          `${say.who(each)}: ${excerpt(inModelWords(model, each), others)} (${say.began(each)}, ${say.ended(each)})`,
      );
      const given =
        support.length === 0
          ? 'whenever the others took effect'
          : `given what ${support.length === 1 ? 'another' : `${support.length} others`} answered`;
      return sentence(
        `no order of the operations${on} explains these answers together, ${given}: ${sentences.join('; ')}.`,
      );
    },
  };
  return { completing: stuck?.id, violation };
}

/** The operations, and those called while one of them was open, since it may have seen their effect. */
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
