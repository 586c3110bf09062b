/** Removes duplicates from crash states, and sorts the rest so that those most likely to expose a bug come first. */
import type { CrashState } from './crash-states.ts';
import { isChange, type Change, type FileOperation } from './record/operation.ts';

/** What was happening around the crash points. */
interface CrashContext {
  readonly operations: readonly FileOperation[];
  /** The positions in the record at which the node acknowledged something. */
  readonly acknowledgements: readonly number[];
}

/** Why a state may expose a bug, the strongest reason first. */
const suspicions = [
  'lost-rename-before-kept-change',
  'acknowledged-after-loss',
  'final',
  'reordered',
  'torn',
  'not-after-append',
  'none',
] as const;

export interface Classified {
  /** An index of `suspicions`. */
  readonly suspicion: number;
}

interface Ranked<State> extends Classified {
  readonly state: State;
  /** Equal for states that the same code of the node probably leaves, such as in two compactions. */
  readonly shape: string;
}

/**
 * Returns each directory once, at the latest point at which it can occur, because the node has acknowledged
 * the most by then. The result starts with one state of each shape.
 * @param states in the order of their points
 * @param keyOf states with different keys are never merged. It must tell different directories apart.
 */
export function rankCrashStates<State extends CrashState>(
  states: readonly State[],
  keyOf: (state: State) => string,
  context: CrashContext,
): (State & Classified)[] {
  const distinct = [...Map.groupBy(states, keyOf).values()].flatMap((equal) => {
    const onExt4 = merge(
      equal.filter(({ isPosixOnly }) => !isPosixOnly),
      context,
    );
    const onPosix = merge(
      equal.filter(({ isPosixOnly }) => isPosixOnly),
      context,
    );
    const isLater = (onPosix?.state.point ?? -1) > (onExt4?.state.point ?? -1);
    return [onExt4, isLater ? onPosix : undefined].filter((ranked) => ranked !== undefined);
  });
  // After an acknowledgement, the state that loses the most is the likeliest to lack what was acknowledged.
  const lossOf = ({ state, suspicion }: Ranked<State>): number =>
    suspicions[suspicion] === 'acknowledged-after-loss' ? state.lost.length : 0;
  const sorted = distinct.toSorted(
    (a, b) => a.suspicion - b.suspicion || b.state.point - a.state.point || lossOf(b) - lossOf(a),
  );
  return firstOfEachKind(sorted, ({ shape }) => shape).map(({ state, suspicion }) => ({
    ...state,
    suspicion,
  }));
}

/** Sorts stably: the first item of each kind, then the second item of each kind, and so on. */
export function firstOfEachKind<Item>(items: readonly Item[], kindOf: (item: Item) => string): Item[] {
  const counts = new Map<string, number>();
  const counted = items.map((item) => {
    const count = (counts.get(kindOf(item)) ?? 0) + 1;
    counts.set(kindOf(item), count);
    return { item, count };
  });
  return counted.toSorted((a, b) => a.count - b.count).map(({ item }) => item);
}

/** Describes an operation without the numbers in its path, which often count segments or snapshots. */
export function shapeOf({ kind, path }: FileOperation): string {
  return `${kind} ${path.replaceAll(/[\da-f]*\d[\da-f]*/g, '0')}`;
}

function merge<State extends CrashState>(
  equal: readonly State[],
  context: CrashContext,
): Ranked<State> | undefined {
  const latest = equal.filter(({ point }) => point === equal.at(-1)?.point);
  const [state] = latest.toSorted((a, b) => a.lost.length - b.lost.length);
  const [strongest] = equal
    .map((each) => assess(each, context))
    .toSorted((a, b) => a.suspicion - b.suspicion);
  return state && strongest && { ...strongest, state };
}

function assess(state: CrashState, context: CrashContext): Omit<Ranked<never>, 'state'> {
  const { point, lost, torn, isPosixOnly } = state;
  const lastKept = context.operations
    .filter(isChange)
    .findLast((change) => change.index < point && !lost.includes(change));
  const suspicion = suspicionOf(state, lastKept, context);
  const overtaken = lost.filter(({ index }) => index < (lastKept?.index ?? -1));
  const shape = [isPosixOnly, suspicion, torn?.hasZeros, lastKept && shapeOf(lastKept)];
  return {
    suspicion: suspicions.indexOf(suspicion),
    shape: JSON.stringify([...shape, ...new Set(overtaken.map(shapeOf))]),
  };
}

function suspicionOf(
  { point, lost, torn }: CrashState,
  lastKept: Change | undefined,
  { operations, acknowledgements }: CrashContext,
): (typeof suspicions)[number] {
  const firstLost = lost[0]?.index ?? Infinity;
  const isOvertaken = ({ index }: Change): boolean => index < (lastKept?.index ?? -1);
  if (lost.some((change) => change.kind === 'rename' && isOvertaken(change)))
    return 'lost-rename-before-kept-change';
  if (acknowledgements.some((position) => firstLost < position && position <= point))
    return 'acknowledged-after-loss';
  if (torn !== undefined) return 'torn';
  if (lost.some(isOvertaken)) return 'reordered';
  if (point > (operations.at(-1)?.index ?? -1)) return 'final';
  // Any other last change has destroyed something, or has left a file empty.
  return lastKept?.kind === 'write' && !lastKept.isOverwrite ? 'none' : 'not-after-append';
}
