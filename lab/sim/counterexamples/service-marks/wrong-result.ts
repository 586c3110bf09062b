/** Traces a wrong result back to the first operation on its key with which a clerk or a server went wrong. */
import { valueAt } from '../../../formats/recording/fields.ts';
import { describeCall, type ClerkCall } from '../../clocked/clerks/clerk-call.ts';
import { decisiveAttempt, numberingLine, unfoundedResult } from './in-clerk.ts';
import { isEntryLost, matchingLine, shortcutLine } from './in-handler.ts';
import { loadsOf, lostState } from './in-snapshot.ts';
import { mentions, readsApplyMsg, type CodeLine } from './service-code.ts';
import {
  mapOf,
  textOf,
  valuesIn,
  type Attempt,
  type Change,
  type ServiceRun,
  type Suspect,
  type TracedCall,
} from './service-run.ts';

export function causeOfResult(run: ServiceRun, wrong: TracedCall): Suspect | undefined {
  const related = run.calls.filter(({ input }) => input.key === wrong.input.key);
  const first = (find: (run: ServiceRun, call: TracedCall) => Suspect | undefined): Suspect | undefined =>
    related
      .values()
      .map((call) => find(run, call))
      .find((found) => found !== undefined);
  return (
    unfoundedResult(run, wrong) ??
    first(appliedTwice) ??
    first(unfoundedResult) ??
    first(neverApplied) ??
    wrongResponse(run, wrong)
  );
}

/** The values of a clerk's requests can be the key of its record. */
function tableOf(call: TracedCall, records: readonly Change[]): string | undefined {
  const values = valuesIn(call.attempts[0]?.request);
  return mapOf(records[0], (part) => values.includes(part));
}

function storeOf(run: ServiceRun, { input: { key } }: ClerkCall): string | undefined {
  return mapOf(run.changesAt(key)[0], (part) => part.trimEnd() === key);
}

/** Returns a line of the applier that looked at a map in this event. */
function lookupLine(
  run: ServiceRun,
  node: string,
  event: number,
  map: string | undefined,
): CodeLine | undefined {
  const ran = run.ran(node, event);
  const appliers = ran
    .filter(({ text }) => readsApplyMsg.test(text))
    .flatMap(({ owner }) => [...run.code.within(owner)]);
  const lookups = ran.filter(
    (line) => mentions(line, map) && (appliers.length === 0 || appliers.includes(line.owner)),
  );
  return lookups.find(({ text }) => /^(?:\} else )?(?:if|return)\b|:=/.test(text)) ?? lookups[0];
}

const isInstall = (run: ServiceRun, { event, at }: Change): boolean =>
  run.events[event]?.input.kind === 'start' ||
  run.code
    .own([at])
    .every(
      ({ owner }) =>
        owner.lines.some(({ text }) => /\.(?:Decode|Unmarshal)\(|\.Snapshot\b[^(]/.test(text)) &&
        !owner.lines.some(({ text }) => text.includes('.Command')),
    );

function appliedTwice(run: ServiceRun, call: TracedCall): Suspect | undefined {
  const stores = run.storesOf(call);
  const pairs = stores.flatMap((again) => {
    const { node, event, value } = again;
    const start = run.startOf(node, event);
    const once = stores.find(
      (each) =>
        each !== again &&
        each.node === node &&
        each.event >= start &&
        each.event <= event &&
        stores.indexOf(each) < stores.indexOf(again),
    );
    const isRepeat = once !== undefined || textOf(value).split(call.input.value).length > 2;
    return isRepeat && !isInstall(run, again) ? [{ once: once?.event ?? start, again }] : [];
  });
  if (pairs[0] === undefined) return undefined;
  const { once, again } = pairs[0];
  const { node, event } = again;
  const all = run.recordsOf(call);
  const records = all.filter((each) => each.node === node && each.event >= once && each.event <= event);
  const table = tableOf(call, all);
  const operation = describeCall(call);

  const original = valuesIn(call.attempts.find(({ arrived }) => arrived !== undefined)?.request);
  const renumbered = call.attempts.find(({ request }) =>
    valuesIn(request).some(
      (text) => !original.includes(text) && records.some(({ value }) => textOf(value) === text),
    ),
  );
  if (renumbered !== undefined)
    return numberingLine(
      run,
      call,
      renumbered,
      `${operation} was sent again with another number, so ${node} applied it twice`,
    );

  const loads = loadsOf(run, node, event).filter((each) => each >= once);
  const hasRecord = JSON.stringify(run.fieldsAt(node, event - 1)).includes(
    `"${all[0]?.path.find((part) => original.includes(part))}":`,
  );
  if (loads.length > 0 && table !== undefined && !hasRecord) return lostState(run, node, loads, table);

  const undone = records.find((record, at) => {
    const before = records.slice(0, at).findLast(({ path }) => path.join() === record.path.join());
    return (
      before !== undefined &&
      record.event < event &&
      (record.value === undefined || Number(record.value) < Number(before.value))
    );
  });
  const values = [again.path, ...records.slice(-1).map(({ path }) => path)];
  if (undone !== undefined)
    return {
      ...undone,
      at: undone.at ?? lookupLine(run, node, undone.event, table),
      values: [undone.path],
      did: `set its record of c${call.clerk} back, and later applied ${operation} a second time`,
    };
  return {
    event,
    at: lookupLine(run, node, event, table) ?? again.at,
    values,
    did: `applied ${operation} a second time`,
  };
}

/** Finds a write that has returned as a success, although no server had stored its value. */
function neverApplied(run: ServiceRun, call: TracedCall): Suspect | undefined {
  const { input, result, returned = Infinity } = call;
  const attempt = decisiveAttempt(call);
  if (input.f === 'get' || result === undefined || (result.err ?? 'OK') !== 'OK' || attempt === undefined)
    return undefined;
  // The recording cannot look into every kind of store.
  const isVisible =
    run.calls.some((each) => run.storesOf(each).length > 0) ||
    run.calls.every((each) => each === call || each.input.f === 'get');
  if (!isVisible || run.storesOf(call).some(({ event }) => event < returned)) return undefined;
  const { server, arrived = 0, answered = arrived } = attempt;
  const did = `acknowledged ${describeCall(call)}, which no server had applied`;
  const table = tableOf(call, run.recordsOf(call));
  if (isWaiting(attempt) && isEntryLost(run, attempt, input.key))
    return { event: answered, at: matchingLine(run, attempt), did };
  const numbers = (each: TracedCall): string =>
    valuesIn(each.attempts[0]?.request)
      .filter((text) => /^-?\d+$/.test(text))
      .join();
  const twin = run.calls.find((each) => each.call < call.call && numbers(each) === numbers(call));
  if (twin !== undefined && table !== undefined)
    return numberingLine(
      run,
      call,
      attempt,
      `${describeCall(call)} was sent with the same numbers as ${describeCall(twin)}`,
    );
  const at = isWaiting(attempt)
    ? (lookupLine(run, server, answered, table) ?? matchingLine(run, attempt))
    : shortcutLine(run, attempt, (line) => mentions(line, table));
  return { event: answered, at, did };
}

/** A response in the event of its request cannot have waited for a majority. */
const isWaiting = ({ arrived, answered }: Attempt): boolean => arrived !== answered;

function wrongResponse(run: ServiceRun, call: TracedCall): Suspect | undefined {
  const attempt = decisiveAttempt(call);
  if (attempt === undefined) return undefined;
  const { server, arrived = 0, answered: event = arrived } = attempt;
  const { key } = call.input;
  const [store, operation] = [storeOf(run, call), describeCall(call)];
  if (!isWaiting(attempt))
    return {
      event,
      at: shortcutLine(run, attempt, (line) => mentions(line, store)),
      did: `responded to ${operation} without waiting for the log`,
    };

  const start = run.startOf(server, event);
  const changes = run.changesAt(key).filter((each) => each.event <= event && !isInstall(run, each));
  const latest = [
    ...Map.groupBy(
      changes.filter((each) => each.event < arrived),
      ({ path }) => path.join(),
    ).values(),
  ].flatMap((same) => same.slice(-1));
  const missing = latest.find((change) => !isHeld(run, server, event, change));
  const loads = loadsOf(run, server, event);
  if (missing !== undefined && loads.length > 0)
    return lostState(
      run,
      server,
      loads,
      mapOf(missing, (part) => part.trimEnd() === key),
    );
  if (isEntryLost(run, attempt, key) && run.storesOf(call).length === 0)
    return {
      event,
      at: matchingLine(run, attempt),
      did: `responded to ${operation} with the result of another entry`,
    };
  const changed = changes.findLast((each) => each.node === server && each.event >= start);
  const isStoreWrong =
    changed !== undefined &&
    (run.storesOf(call).includes(changed) ||
      (changed.event >= arrived && call.input.f !== 'get') ||
      (call.result?.value !== undefined &&
        textOf(changed.value) === call.result.value &&
        call.result.err === undefined));
  if (isStoreWrong)
    return { ...changed, values: [changed.path], did: `stored what ${operation} then returned` };
  const at =
    lookupLine(run, server, event, store) ??
    lookupLine(run, server, event, tableOf(call, run.recordsOf(call))) ??
    matchingLine(run, attempt);
  return { event, at, values: changed && [changed.path], did: `computed the result of ${operation}` };
}

/** Whether a server has a value that it or another has stored, or one that continues it. */
function isHeld(run: ServiceRun, server: string, event: number, { path, value }: Change): boolean {
  const own = valueAt(run.fieldsAt(server, event), path);
  return typeof value === 'number' ? Number(own) >= value : textOf(own).startsWith(textOf(value));
}
