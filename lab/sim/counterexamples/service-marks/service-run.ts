/** Follows the clerks' operations through a recording: their requests, the responses, and what the servers stored. */
import { fieldsAfter, isContainer, writesUntil } from '../../../formats/recording/fields.ts';
import type {
  FieldPath,
  Fields,
  Recording,
  SourceLine,
  Value,
  Write,
} from '../../../formats/recording/recording.ts';
import { entriesOf } from '../../../formats/recording/values.ts';
import { clerksId, describeCall, type ClerkCall } from '../../clocked/clerks/clerk-call.ts';
import { decodes, isApplier, type CodeLine, type ServiceCode } from './service-code.ts';

/** One request of a clerk. `sent`, `arrived`, `answered` and `received` are positions in the recording's events. */
export interface ClerkAttempt {
  readonly server: string;
  readonly request: Fields;
  readonly at: SourceLine | undefined;
  readonly sent: number;
  arrived?: number;
  answered?: number;
  received?: number;
  response?: Fields;
}

export interface TracedCall extends ClerkCall {
  readonly attempts: ClerkAttempt[];
  /** The event in which the clerk's method was called, and the one in which it returned. */
  readonly began: number;
  returned?: number;
}

/** A change of one number or string in a server's fields. */
export interface ServerChange extends Write {
  readonly event: number;
  readonly node: string;
  /** The event in which the server last started. */
  readonly life: number;
}

export interface KeyedChange extends ServerChange {
  /** The name of the map that has the key. */
  readonly map: string;
}

/** A line at which to start reading. */
export interface SuspectLine {
  readonly event: number;
  readonly at?: SourceLine | undefined;
  /** What the event's node did, as a predicate. */
  readonly did: string;
  readonly values?: readonly FieldPath[] | undefined;
}

export class ServiceRun {
  readonly code: ServiceCode;
  readonly events: Recording['events'];
  readonly calls: TracedCall[] = [];
  readonly #recording: Recording;
  readonly #changes: readonly ServerChange[];

  constructor(recording: Recording, calls: readonly ClerkCall[], code: ServiceCode) {
    this.#recording = recording;
    this.events = recording.events;
    this.code = code;
    const lives = new Map<string, number>();
    this.#changes = this.events.flatMap(({ node, input, writes }, event) => {
      if (input.kind === 'start') lives.set(node, event);
      const life = lives.get(node) ?? 0;
      return node === clerksId
        ? []
        : writes.flatMap(leavesOf).map((write) => ({ ...write, node, event, life }));
    });
    this.#trace(calls);
  }

  #trace(calls: readonly ClerkCall[]): void {
    const byClient = new Map<number, TracedCall>();
    const byId = new Map<Value | undefined, ClerkAttempt>();
    for (const [event, { node, input, outputs }] of this.events.entries()) {
      const isClerk = node === clerksId;
      const next = calls[this.calls.length];
      if (
        isClerk &&
        input.kind === 'client' &&
        next !== undefined &&
        input.operation === describeCall(next)
      ) {
        const traced = { ...next, attempts: [], began: event };
        this.calls.push(traced);
        byClient.set(input.client, traced);
      }
      if (input.kind === 'request' && input.peer === clerksId)
        note(byId.get(input.message.id), { arrived: event });
      if (isClerk && input.kind === 'response') note(byId.get(input.message.re), { received: event });
      for (const output of outputs) {
        if (isClerk && output.kind === 'reply')
          Object.assign(byClient.get(output.client) ?? {}, { returned: event });
        if (output.kind === 'response' && output.peer === clerksId)
          note(byId.get(output.message.re), { answered: event, response: output.message });
        if (!isClerk || output.kind !== 'request') continue;
        const attempt = { server: output.peer, request: output.message, at: output.at, sent: event };
        byId.set(output.message.id, attempt);
        this.calls.findLast(({ clerk }) => clerk === output.message.clerk)?.attempts.push(attempt);
      }
    }
  }

  /** Returns the service's lines that a node ran in these events, in the order of the source. */
  ran(node: string, from: number, to = from): CodeLine[] {
    const lines = this.events
      .slice(from, to + 1)
      .flatMap((event) => (event.node === node ? event.lines : []));
    return [...new Set(this.code.significant(lines))].toSorted((a, b) => a.line - b.line);
  }

  /** Suspects the last event in which a node ran a line, or else anything in its function. */
  lastRun(node: string, at: CodeLine, did: string): SuspectLine {
    const tests: ((lines: readonly CodeLine[]) => boolean)[] = [
      (lines) => lines.includes(at),
      (lines) => lines.some(({ owner }) => owner === at.owner),
      () => true,
    ];
    const events = tests.map((test) =>
      this.events.findLastIndex((each) => each.node === node && test(this.code.own(each.lines))),
    );
    return { event: events.find((event) => event >= 0) ?? 0, at, did };
  }

  fieldsAt(node: string, event: number): Fields {
    return fieldsAfter(writesUntil(this.#recording, node, { event }));
  }

  /** Returns the changes below a key of any map. The lab pads the clerks' keys with spaces. */
  changesAt(key: string): KeyedChange[] {
    return this.#changes.flatMap((change) => {
      const map = change.path[change.path.findIndex((part) => part.trimEnd() === key) - 1];
      return map === undefined ? [] : { ...change, map };
    });
  }

  /** Whether a change came from a snapshot, and not from an entry. */
  isLoaded({ node, event, life, at }: ServerChange): boolean {
    if (event === life) return true;
    const [line] = this.code.own([at]);
    const ran = this.ran(node, event);
    if (!ran.some(({ text }) => decodes.test(text))) return false;
    // An event may also apply entries. The assignment of a whole map has no key.
    return (
      line === undefined ||
      !line.text.includes('[') ||
      (!isApplier(line.owner) && line.owner.lines.some(({ text }) => decodes.test(text)))
    );
  }

  /** Returns each change that added an operation's value to a store. Each write has a value of its own. */
  storesOf({ input: { f, key, value } }: ClerkCall): KeyedChange[] {
    const counts = new Map<string, number>();
    return (f === 'get' ? [] : this.changesAt(key)).filter(({ life, path, value: stored }) => {
      const place = JSON.stringify([life, path]);
      const [before = 0, count] = [counts.get(place), textOf(stored).split(value).length - 1];
      counts.set(place, count);
      return count > before;
    });
  }

  /** Returns the changes of the duplicate table: those below a number or string that only this clerk's requests have. */
  recordsOf({ clerk }: ClerkCall): KeyedChange[] {
    const ofClerk = this.calls
      .filter((call) => call.clerk === clerk)
      .flatMap((call) => requestsOf(call).slice(0, 1));
    const [first = [], ...rest] = ofClerk.map(({ request }) => valuesIn(request));
    const keys = new Set(this.calls.map(({ input }) => input.key));
    const ids = first.filter(
      (id) => !keys.has(id.trimEnd()) && id !== '' && rest.every((each) => each.includes(id)),
    );
    // A small number may also be an index of the log, so the longest ID that is a key in a map is taken.
    return (
      ids
        .toSorted((a, b) => b.length - a.length)
        .map((id) => withNumbers(this.changesAt(id)))
        .find((changes) => this.code.own(changes.map(({ at }) => at)).length > 0) ?? []
    );
  }

  startOf(node: string, event: number): number {
    return this.events.findLastIndex(
      (each, at) => at <= event && each.node === node && each.input.kind === 'start',
    );
  }
}

/** Leaves out the maps without numbers, such as one with a channel for each clerk. */
function withNumbers(changes: readonly KeyedChange[]): KeyedChange[] {
  const maps = new Set(
    changes.filter(({ value }) => /^(?:-?\d+|true)$/.test(textOf(value))).map(({ map }) => map),
  );
  return changes.filter(({ map }) => maps.has(map));
}

/** A request may arrive again as a late copy, whose response no clerk gets. So only the first time counts. */
function note(attempt: ClerkAttempt | undefined, facts: Partial<ClerkAttempt>): void {
  if (attempt !== undefined) Object.assign(attempt, { ...facts, ...attempt });
}

export function leavesOf(write: Write): Write[] {
  if (!isContainer(write.value)) return [write];
  return entriesOf(write.value).flatMap(([key, value]) =>
    leavesOf({ ...write, path: [...write.path, key], value }),
  );
}

/** Formats a number or a string as it would be as the key of a map. */
export function textOf(value: Value | undefined): string {
  if (typeof value !== 'object' || value === null) return String(value ?? '');
  return textOf((value as Fields).$);
}

const envelope = new Set(['id', 're', 'type', 'from', 'clerk']);

/** Returns the numbers and strings that the student's code has put into a message. */
export function valuesIn(message: Fields | undefined): string[] {
  return entriesOf(message)
    .filter(([name]) => !envelope.has(name))
    .flatMap(([, value]) => leavesOf({ path: [], value }).map((leaf) => textOf(leaf.value)));
}

/** Leaves out the requests with which a clerk only looks for the leader. */
export function requestsOf({ attempts, input }: TracedCall): ClerkAttempt[] {
  return attempts.filter(({ request }) =>
    valuesIn(request).some((text) => text.replace(/ +…?$/, '') === input.key),
  );
}
