/** Reduces a violation on a register to the few operations that demonstrate it. */
import {
  type Actions,
  at,
  initialValue,
  none,
  outcomeNumbers,
  type RecordedActions,
  timeAt,
} from './actions.ts';
import { type AnomalyDetail, type CandidateCore, chooseBetween, chooseInside } from './candidate-core.ts';
import { type BlocksResult, decideBlocks } from './decide-register.ts';
import { LinkedHistory } from './linked-history.ts';
import { leftBy, sameValue } from './register-view.ts';

/**
 * The operations that demonstrate a violation, as indices into `Actions`.
 * - `core`: the operations that contradict each other.
 * - `bounding`: the operations in `core` whose call and return times matter.
 * - `support`: other operations that the contradiction relies on, such as the writers of earlier values.
 */
export interface Core {
  readonly core: readonly number[];
  readonly support: readonly number[];
  readonly bounding: readonly number[];
  readonly detail: AnomalyDetail;
}

export function findCore(
  actions: RecordedActions,
  { finding, chains, neededBy }: Extract<BlocksResult, { kind: 'finding' }>,
): Core {
  const timeless = (detail: AnomalyDetail, named: readonly number[]): Core => ({
    core: inOrder(named.flatMap((index) => withWitnesses(actions, neededBy, index))),
    support: [],
    bounding: [],
    detail,
  });
  switch (finding.kind) {
    case 'unwritten': {
      const { reader } = finding;
      const denied = deniedWriter(actions, at(actions.sees, reader));
      return timeless({ kind: 'unwritten', reader, denied }, [reader, denied]);
    }
    case 'contradiction':
      return timeless(finding, [finding.operation]);
    case 'two swaps':
      return timeless(finding, [finding.first, finding.second]);
    case 'circle':
      return timeless(finding, finding.swaps);
    case 'inside':
    case 'between':
      break;
  }
  if (chains === undefined)
    throw new Error('A timing violation must include the chains in which it was found.');
  const history = new LinkedHistory(actions, chains);
  if (finding.kind === 'between') return bound(history, chooseBetween(history, finding.blocks));
  return bound(history, chooseInside(history, finding.earlier, finding.later));
}

/** Returns the first operation that tried to write this value but had no effect, or `none`. */
function deniedWriter({ operations, values, leaves, intent }: RecordedActions, value: number): number {
  const wanted = values[value];
  return operations.findIndex((_, index) => {
    const would = at(leaves, index) === none ? leftBy(intent(index)) : undefined;
    return would !== undefined && wanted !== undefined && sameValue(would, wanted);
  });
}

/**
 * The longest chain of compare-and-sets in which `bound` tests whether each one belongs in the explanation.
 * To save time on a longer chain, it tests only the first and puts the others in `support`.
 */
const mostTriedLinks = 32;

/**
 * Finds the operations whose call and return times make the history non-linearizable. A "timed" operation
 * must take effect between its call and its return. Any other may take effect at any time.
 * 1. Make only the operations in `choice.candidates` timed.
 * 2. Make them untimed one by one, as long as the history stays non-linearizable. Those that remain timed
 * become the result's `bounding`.
 * 3. Also make the writes and compare-and-sets that connect them timed, unless that makes a `bounding`
 * operation redundant.
 */
function bound({ actions, chains }: LinkedHistory, choice: CandidateCore): Core {
  const named = inOrder([...choice.core, ...choice.candidates]);
  const everything = inOrder(
    [...named, ...choice.support].flatMap((index) => withWitnesses(actions, chains.neededBy, index)),
  );
  const isLegal = (timed: ReadonlySet<number>) =>
    decideBlocks(restrict(actions, everything, timed)).kind !== 'finding';
  const without = (timed: ReadonlySet<number>, index: number) =>
    new Set([...timed].filter((other) => other !== index));

  let timed: ReadonlySet<number> = new Set(choice.candidates);
  for (const candidate of choice.candidates) {
    const fewer = without(timed, candidate);
    if (!isLegal(fewer)) timed = fewer;
  }
  const bounding = inOrder([...timed]);
  const links = named.filter((index) => !timed.has(index));
  for (const link of links.length <= mostTriedLinks ? links : links.slice(0, 1)) {
    const more = new Set([...timed, link]);
    if (bounding.every((index) => isLegal(without(more, index)))) timed = more;
  }
  const core = inOrder([...timed]);
  const support = everything.filter((index) => !timed.has(index));
  return { core, support, bounding, detail: choice.detail };
}

/**
 * A call time before all real calls. It is not -Infinity, because that is the time at which the initial value
 * is written, and that write must come first.
 */
const beforeAll = -Number.MAX_VALUE;

/**
 * Builds a history from a subset of the operations, so that `bound` can test whether it is linearizable.
 * @param indices the operations to include, in ascending order. None of them may have failed.
 * @param timed the operations that keep their call and return times. The others may run at any time.
 */
function restrict(actions: Actions, indices: readonly number[], timed: ReadonlySet<number>): Actions {
  const count = indices.length;
  const outcome = new Uint8Array(count);
  const sees = new Int32Array(count);
  const leaves = new Int32Array(count);
  const call = new Float64Array(count).fill(beforeAll);
  const end = new Float64Array(count).fill(Infinity);
  const numbers = new Map([[initialValue, initialValue]]);
  const numberOf = (value: number) => {
    if (value === none) return none;
    const number = numbers.get(value) ?? numbers.size;
    numbers.set(value, number);
    return number;
  };
  // The result must be sorted by call time, so the operations that may run at any time come first.
  const byCall = [
    ...indices.filter((index) => !timed.has(index)),
    ...indices.filter((index) => timed.has(index)),
  ];
  for (const [place, index] of byCall.entries()) {
    outcome[place] = actions.outcome[index] ?? 0;
    sees[place] = numberOf(at(actions.sees, index));
    leaves[place] = numberOf(at(actions.leaves, index));
    if (!timed.has(index)) continue;
    call[place] = timeAt(actions.call, index);
    end[place] = timeAt(actions.end, index);
  }
  return {
    valueCount: numbers.size,
    outcome,
    sees,
    leaves,
    misses: undefined,
    call,
    end,
    contradiction: none,
  };
}

/** Returns the operation and, if its outcome is unknown, the operations that prove it took effect. */
function withWitnesses(actions: Actions, neededBy: Int32Array, index: number): number[] {
  const found: number[] = [];
  for (let operation = index; operation !== none;) {
    if (found.includes(operation)) break;
    found.push(operation);
    const left = at(actions.leaves, operation);
    const isCertain = actions.outcome[operation] !== outcomeNumbers.info;
    operation = isCertain || left === none ? none : at(neededBy, left);
  }
  return found;
}

function inOrder(indices: readonly number[]): number[] {
  return [...new Set(indices)].filter((index) => index !== none).sort((a, b) => a - b);
}
