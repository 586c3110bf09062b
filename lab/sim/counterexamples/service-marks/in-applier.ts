/** Finds the lines at which an applier consulted its state, or applied a write a second time. */
import { valueAt } from '../../../formats/recording/fields.ts';
import { describeCall } from '../../clocked/clerks/clerk-call.ts';
import { numberingLine } from './in-clerk.ts';
import { loadsOf, lostState } from './in-snapshot.ts';
import { isApplier, mentions, type CodeLine } from './service-code.ts';
import {
  requestsOf,
  textOf,
  valuesIn,
  type ServerChange,
  type ServiceRun,
  type SuspectLine,
  type TracedCall,
} from './service-run.ts';

/** Returns a line at which the applier, or a function that it calls, looked into one of these maps in an event. */
export function lookupLine(
  run: ServiceRun,
  node: string,
  event: number,
  maps: readonly string[],
): CodeLine | undefined {
  const ran = run.ran(node, event);
  const appliers = new Set(ran.map(({ owner }) => owner).filter(isApplier));
  const applying = [...appliers].flatMap((owner) => [...run.code.within(owner)]);
  const lookups = ran.filter(
    (line) =>
      maps.some((map) => mentions(line, map)) && (applying.length === 0 || applying.includes(line.owner)),
  );
  return lookups.find(({ text }) => /^(?:\} else )?(?:if|return)\b|:=/.test(text)) ?? lookups[0];
}

/** Returns the change with which a server first stored a value again, and the event since which it has had the value. */
function repeatOf(
  run: ServiceRun,
  call: TracedCall,
): { readonly since: number; readonly again: ServerChange } | undefined {
  const stores = run.storesOf(call);
  for (const [at, again] of stores.entries()) {
    const once = stores.slice(0, at).find(({ life }) => life === again.life);
    const isRepeat = once !== undefined || textOf(again.value).split(call.input.value).length > 2;
    if (isRepeat && !run.isLoaded(again)) return { since: once?.event ?? again.life, again };
  }
  return undefined;
}

/** A write is applied twice if its clerk renumbers it, or if the server loses, lowers or misreads its record. */
export function appliedTwice(run: ServiceRun, call: TracedCall): SuspectLine | undefined {
  const repeat = repeatOf(run, call);
  if (repeat === undefined) return undefined;
  const { since, again } = repeat;
  const { node, event } = again;
  const operation = describeCall(call);
  const all = run.recordsOf(call);
  const records = all.filter((each) => each.node === node && each.event >= since && each.event <= event);
  const table = all.slice(0, 1).map(({ map }) => map);

  const original = valuesIn(requestsOf(call).find(({ arrived }) => arrived !== undefined)?.request);
  const isNewNumber = (text: string): boolean =>
    !original.includes(text) && records.some(({ value }) => textOf(value) === text);
  const renumbered = call.attempts.find(({ request }) => valuesIn(request).some(isNewNumber));
  if (renumbered !== undefined)
    return numberingLine(
      run,
      call,
      renumbered,
      `${operation} was sent again with another number, so ${node} applied it twice`,
    );

  const loads = loadsOf(run, node, event).filter((each) => each >= since);
  const undone = records.find((record, at) => {
    const before = records.slice(0, at).findLast(({ path }) => path.join() === record.path.join());
    return (
      record.event < event && (record.value === undefined || Number(record.value) < Number(before?.value))
    );
  });
  const fields = run.fieldsAt(node, event - 1);
  const isMissing = all[0] !== undefined && valueAt(fields, all[0].path) === undefined;
  if (loads.length > 0 && (isMissing || (undone !== undefined && run.isLoaded(undone))))
    return lostState(run, node, loads, all[0]);
  if (undone !== undefined)
    return {
      event: undone.event,
      at: undone.at ?? lookupLine(run, node, undone.event, table),
      values: [undone.path],
      did: `set its record of c${call.clerk} back, and later applied ${operation} a second time`,
    };
  // A record that was too old when the server came back was saved at another moment than the store.
  const isBehind =
    loads.length > 0 &&
    records.some(
      ({ event: at, path, value }) => at === event && Number(value) > Number(valueAt(fields, path)),
    );
  if (isBehind) return lostState(run, node, loads, all[0]);
  return {
    event,
    at: lookupLine(run, node, event, table) ?? again.at,
    values: [again.path, ...records.slice(-1).map(({ path }) => path)],
    did: `applied ${operation} a second time`,
  };
}
