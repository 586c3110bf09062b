/** Lists the faults and the crashes that a recorded run allows, the likeliest to expose a bug first. */
import { CrashModel, type CrashState } from '../../disks/crash-states.ts';
import { firstOfEachKind, rankCrashStates, shapeOf, type Classified } from '../../disks/rank-crash-states.ts';
import type { FileOperation } from '../../disks/record/operation.ts';
import type { CallFaultKind } from '../harness/crash-plan.ts';
import { periodsOf, type CrashMoment } from './moments.ts';
import { callFaults, type ScriptedFault, type RecordedRun } from './record-run.ts';

/** A state of the disk, and the last message before the power cut. */
export interface ChosenCrash extends CrashState {
  readonly moment: CrashMoment;
}

/** @param pause lets other test cases run, because they would take a long computation for a stall of the lab */
export async function crashesOf(
  { record, points, moments }: Pick<RecordedRun, 'record' | 'points' | 'moments'>,
  pause: () => Promise<void>,
): Promise<(ChosenCrash & Classified)[]> {
  if (points === undefined) return [];
  const model = new CrashModel(record);
  const periods = periodsOf(moments);
  const crashes: (ChosenCrash & { readonly key: string })[] = [];
  for (const [at, period] of periods.entries()) {
    const to = Math.min(points.to, periods[at + 1]?.[0]?.position ?? Infinity);
    for (let point = points.from; point <= to; point += 1) {
      const moment = period.findLast(({ position }) => position <= point);
      if (moment === undefined) continue;
      // A directory that is harmless in one period may lack an entry that the node had to keep in another.
      for (const state of model.statesAt(point))
        crashes.push({ ...state, moment, key: `${at} ${state.directory.hash()}` });
      await pause();
    }
  }
  const acknowledgements = moments.flatMap(({ grant, position }) => (grant === undefined ? [] : position));
  return rankCrashStates(crashes, ({ key }) => key, { operations: record.operations, acknowledgements });
}

/** Returns the first `count` items, followed by the first item of each class that they leave out. */
export function sampleEveryClass<Item>(
  items: readonly Item[],
  count: number,
  classOf: (item: Item) => unknown,
): Item[] {
  const firsts = new Set([...Map.groupBy(items, classOf).values()].map(([first]) => first));
  return items.filter((item, at) => at < count || firsts.has(item));
}

/** Lists one fault of each kind for every call of the scripts' actions, in a run without a fault. */
export function faultsOf(
  { record: { operations }, actions }: Pick<RecordedRun, 'record' | 'actions'>,
  kinds: readonly CallFaultKind[],
): ScriptedFault[] {
  const start = actions[0]?.from ?? 0;
  const usual = new Set(operations.filter(({ index }) => index < start).map(shapeOf));
  const faults = [...actions.entries()]
    .toReversed()
    .flatMap(([script, { from, to }]) =>
      kinds.flatMap((kind) =>
        operations
          .filter(
            (operation) => operation.index >= from && operation.index < to && isAffected(operation, kind),
          )
          .map((call, at) => ({ kind, script, nth: at + 1, shape: shapeOf(call) })),
      ),
    );
  // Start with the files that only the actions write, such as a snapshot. Then cover each file in each script.
  const unusualFirst = faults.toSorted((a, b) => Number(usual.has(a.shape)) - Number(usual.has(b.shape)));
  const byFile = firstOfEachKind(unusualFirst, ({ kind, shape }) => `${kind} ${shape}`);
  const byScript = firstOfEachKind(byFile, ({ kind, shape, script }) => `${kind} ${shape} ${script}`);
  return firstOfEachKind(byScript, ({ kind }) => kind).map(({ kind, script, nth }) => ({
    kind,
    script,
    nth,
  }));
}

function isAffected(operation: FileOperation, kind: CallFaultKind): boolean {
  return operation.kind === callFaults[kind].call && (operation.kind !== 'write' || operation.isCall);
}
