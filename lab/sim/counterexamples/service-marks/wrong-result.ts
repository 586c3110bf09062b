/** Traces a wrong result back to the first operation on its key with which a clerk or a server went wrong. */
import { valueAt } from '../../../formats/recording/fields.ts';
import { describeCall } from '../../clocked/clerks/clerk-call.ts';
import { appliedTwice, lookupLine } from './in-applier.ts';
import { decisiveAttempt, numberingLine, unfoundedResult } from './in-clerk.ts';
import { isEntryLost, matchingLine, shortcutLine } from './in-handler.ts';
import { loadsOf, lostState } from './in-snapshot.ts';
import {
  requestsOf,
  textOf,
  valuesIn,
  type ClerkAttempt,
  type KeyedChange,
  type ServiceRun,
  type SuspectLine,
  type TracedCall,
} from './service-run.ts';

export function causeOfResult(run: ServiceRun, wrong: TracedCall): SuspectLine | undefined {
  const related = run.calls.filter(({ input }) => input.key === wrong.input.key);
  const first = (
    find: (run: ServiceRun, call: TracedCall) => SuspectLine | undefined,
  ): SuspectLine | undefined =>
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

/** A response in the event of its request cannot have waited for a majority. */
const hasWaited = ({ arrived, answered }: ClerkAttempt): boolean => arrived !== answered;

const mapsOf = (changes: readonly KeyedChange[]): string[] => [...new Set(changes.map(({ map }) => map))];

const numbersOf = (call: TracedCall): string =>
  valuesIn(requestsOf(call)[0]?.request)
    .filter((text) => /^-?\d+$/.test(text))
    .join();

/** Finds a write that has returned as a success, although no server had stored its value. */
function neverApplied(run: ServiceRun, call: TracedCall): SuspectLine | undefined {
  const { input, result, returned = Infinity } = call;
  const attempt = decisiveAttempt(call);
  if (input.f === 'get' || result === undefined || (result.err ?? 'OK') !== 'OK' || attempt === undefined)
    return undefined;
  if (run.storesOf(call).some(({ event }) => event < returned)) return undefined;
  // The recording cannot look into every kind of store.
  const others = run.calls.filter(
    (each) => each !== call && each.input.f !== 'get' && each.result !== undefined,
  );
  if (others.length > 0 && [call, ...others].every((each) => run.storesOf(each).length === 0))
    return undefined;

  const { answered: event = 0 } = attempt;
  const did = `acknowledged ${describeCall(call)}, which no server had applied`;
  if (hasWaited(attempt) && isEntryLost(run, attempt, input.key))
    return { event, at: matchingLine(run, attempt), did };
  const table = mapsOf(run.recordsOf(call));
  const twin = run.calls.find((each) => each.call < call.call && numbersOf(each) === numbersOf(call));
  if (twin !== undefined && table.length > 0)
    return numberingLine(
      run,
      call,
      attempt,
      `${describeCall(call)} was sent with the same numbers as ${describeCall(twin)}`,
    );
  if (!hasWaited(attempt)) return { event, at: shortcutLine(run, attempt, table), did };
  return { ...applierOf(run, attempt, table), did };
}

/** Returns the applier's last look into these maps while a handler waited, or else the line that ended the wait. */
function applierOf(
  run: ServiceRun,
  attempt: ClerkAttempt,
  maps: readonly string[],
): Pick<SuspectLine, 'event' | 'at'> {
  const { server, arrived = 0, answered = arrived } = attempt;
  for (let event = answered; event > arrived; event -= 1) {
    const at = lookupLine(run, server, event, maps);
    if (at !== undefined) return { event, at };
  }
  return { event: answered, at: matchingLine(run, attempt) };
}

/** The earlier operations have taken effect once each, so the server that responded has lost or misread its state. */
function wrongResponse(run: ServiceRun, call: TracedCall): SuspectLine | undefined {
  const attempt = decisiveAttempt(call);
  if (attempt === undefined) return undefined;
  const { server, arrived = 0, answered: event = arrived } = attempt;
  const { input, result } = call;
  const operation = describeCall(call);
  const stores = mapsOf(run.changesAt(input.key));
  if (!hasWaited(attempt))
    return {
      event,
      at: shortcutLine(run, attempt, stores),
      did: `responded to ${operation} without waiting for the log`,
    };

  const changes = run.changesAt(input.key).filter((each) => each.event <= event && !run.isLoaded(each));
  const missing = missingChange(
    run,
    server,
    event,
    changes.filter((each) => each.event < arrived),
  );
  const loads = loadsOf(run, server, event);
  if (missing !== undefined && loads.length > 0) return lostState(run, server, loads, missing);
  if (isEntryLost(run, attempt, input.key) && run.storesOf(call).length === 0)
    return {
      event,
      at: matchingLine(run, attempt),
      did: `responded to ${operation} with the result of another entry`,
    };

  const changed = changes.findLast(({ life }) => life === run.startOf(server, event));
  const values = changed && [changed.path];
  const isStoreWrong =
    input.f === 'get'
      ? result?.err === undefined && textOf(changed?.value) === result?.value
      : Number(changed?.event) >= arrived;
  if (changed?.at !== undefined && isStoreWrong)
    return { event: changed.event, at: changed.at, values, did: `stored what ${operation} then returned` };
  const own = applierOf(run, attempt, [...stores, ...mapsOf(run.recordsOf(call))]);
  return {
    ...own,
    at: lookupLine(run, server, own.event, stores) ?? own.at,
    values,
    did: `computed the result of ${operation}`,
  };
}

/** Finds a value that a server lacks, of those that any server has stored last. A longer or higher value includes it. */
function missingChange(
  run: ServiceRun,
  server: string,
  event: number,
  changes: readonly KeyedChange[],
): KeyedChange | undefined {
  const fields = run.fieldsAt(server, event);
  const latest = new Map(changes.map((change) => [change.path.join(), change]));
  return latest.values().find(({ path, value }) => {
    const own = valueAt(fields, path);
    return typeof value === 'number' ? !(Number(own) >= value) : !textOf(own).startsWith(textOf(value));
  });
}
