/** Classifies a register violation as an anomaly and explains it in one or two sentences. */
import { excerpt } from '../explain/excerpt.ts';
import { type Phrases, sentence, phrasesOf } from '../explain/wording.ts';
import { formatValue } from '../format-value.ts';
import type { Operation } from '../operation.ts';
import type { Anomaly, Violation } from '../result.ts';
import { at, none, type RecordedActions } from './actions.ts';
import type { Core } from './core.ts';
import type { AnomalyDetail } from './candidate-core.ts';
import { describeValue, type RegisterValue } from './register-view.ts';

/**
 * Builds the `Violation` that is reported to the user: the anomaly's name, its operations and an explanation.
 * @param key the key of the register; empty if the history has only one register.
 */
export function explainCore(actions: RecordedActions, core: Core, key: string): Violation {
  const ids = (indices: readonly number[]) => indices.map((index) => operationAt(actions, index).id);
  return {
    anomaly: anomalyOf(actions, core.detail),
    core: ids(core.core),
    bounding: ids(core.bounding),
    support: ids(core.support),
    explain: (wording) => sentence(describeAnomaly(actions, core, key, phrasesOf(wording))),
  };
}

function operationAt(actions: RecordedActions, index: number): Operation {
  const operation = actions.operations[index];
  if (operation === undefined) throw new RangeError(`The history has no operation ${index}.`);
  return operation;
}

function anomalyOf(actions: RecordedActions, detail: AnomalyDetail): Anomaly {
  switch (detail.kind) {
    case 'unwritten':
      return detail.denied === none ? 'phantom' : 'aborted read';
    case 'contradiction':
      return 'contradicting answer';
    case 'two swaps':
      return 'two swaps from one value';
    case 'circle':
      return 'circular swaps';
    case 'future':
      return 'read from the future';
    case 'stale':
      if (detail.missedBy !== none || at(actions.leaves, detail.stale) !== none) return 'lost update';
      return at(actions.leaves, detail.proof) === none ? 'new then old' : 'stale read';
  }
}

/**
 * Returns a hint for a value that was read but never written: the history may have the same value with
 * another type, such as the string "1" for the number 1. Returns an empty string if there is no such value.
 */
function twinOf({ values }: RecordedActions, seen: RegisterValue): string {
  const twin = values.find((each) => each !== seen && String(each) === String(seen));
  if (twin === undefined) return '';
  return ` It is ${inType(seen)}, and the history has only ${inType(twin)}: the recorder may have converted the type.`;
}

function inType(value: RegisterValue): string {
  const type = value === null ? 'no value' : typeof value === 'string' ? 'the string' : `the ${typeof value}`;
  return `${type} ${excerpt(formatValue(value))}`;
}

function describeAnomaly(
  actions: RecordedActions,
  { detail, core }: Core,
  key: string,
  phrases: Phrases,
): string {
  const get = (index: number) => operationAt(actions, index);
  const who = (index: number) => phrases.who(get(index));
  const began = (index: number) => phrases.began(get(index));
  const ended = (index: number) => phrases.ended(get(index));
  const whole = (number: number) => describeValue(actions.values[number] ?? null);
  const others = core.flatMap((index) => [whole(at(actions.sees, index)), whole(at(actions.leaves, index))]);
  const value = (number: number) => excerpt(whole(number), others);
  const valueReadBy = (index: number) => value(at(actions.sees, index));
  const left = (index: number) => value(at(actions.leaves, index));
  const isRead = (index: number) => at(actions.leaves, index) === none;
  const isSwap = (index: number) => actions.intent(index).does === 'swap';
  const describeRead = (index: number, what: string) =>
    isSwap(index) ? `found ${what} in a compare-and-set` : `read ${what}`;
  const on = key === '' ? '' : ` on key ${excerpt(key)}`;

  switch (detail.kind) {
    case 'unwritten': {
      const { reader, denied } = detail;
      const saw = `${who(reader)} saw the value ${valueReadBy(reader)}${on} (${ended(reader)})`;
      if (denied === none) {
        const twin = twinOf(actions, actions.values[at(actions.sees, reader)] ?? null);
        return `${saw}, but no operation ever wrote it.${twin}`;
      }
      const refusal = get(denied).outcome === 'fail' ? 'was refused' : 'returned "not swapped"';
      return reader === denied
        ? `the compare-and-set of ${who(denied)}${on} (${ended(denied)}) ${refusal}, because it saw ${valueReadBy(reader)}; but no other operation writes that value, so it must have taken effect after all.`
        : `${saw}, but only the ${isSwap(denied) ? 'compare-and-set' : 'write'} of ${who(denied)} would have written it, and that ${refusal}, so it must never take effect.`;
    }
    case 'contradiction':
      return `the compare-and-set of ${who(detail.operation)}${on} (${ended(detail.operation)}) did not swap, although its response shows that the register held the expected value.`;
    case 'two swaps':
      return `${who(detail.first)} and ${who(detail.second)} both found ${valueReadBy(detail.first)}${on} and replaced it, one with ${left(detail.first)} and the other with ${left(detail.second)}; but ${valueReadBy(detail.first)} was written only once, so one update overwrote the other.`;
    case 'circle':
      return `${detail.swaps.length} compare-and-sets${on} depend on each other in a cycle (${detail.swaps.map((swap) => `${valueReadBy(swap)} to ${left(swap)}`).join(', ')}): none of them can have been the first.`;
    case 'future': {
      const { early, writer } = detail;
      const saw = isRead(early)
        ? describeRead(early, valueReadBy(early))
        : `replaced ${valueReadBy(early)} by ${left(early)}`;
      return `${who(early)} ${saw}${on} and ${ended(early)}, before the write of ${left(writer)} by ${who(writer)}, which it depends on, even ${began(writer)}.`;
    }
    case 'stale': {
      const { stale, proof, isUnseen, missedBy } = detail;
      const saw = isRead(stale)
        ? describeRead(stale, valueReadBy(stale))
        : `found ${valueReadBy(stale)} and replaced it by ${left(stale)}`;
      const newer = isRead(proof) ? valueReadBy(proof) : left(proof);
      const renewed = isRead(proof)
        ? describeRead(proof, `the newer value ${newer}`)
        : !isSwap(proof)
          ? `written the newer value ${newer}`
          : at(actions.sees, proof) === at(actions.sees, stale)
            ? `replaced it by ${newer}`
            : `replaced ${valueReadBy(proof)} by the newer value ${newer}`;
      const staleness = `${who(stale)} ${saw}${on} (${began(stale)}), although ${who(proof)} had already ${renewed} (${ended(proof)}).`;
      if (!isUnseen || !isRead(stale)) return staleness;
      return missedBy === none
        ? `${staleness} The history does not show whether only this read was stale or ${newer} was lost.`
        : `${staleness} ${sentence(who(missedBy))} did not see ${newer} either (${began(missedBy)}), and no operation ever did: the update is lost.`;
    }
  }
}
