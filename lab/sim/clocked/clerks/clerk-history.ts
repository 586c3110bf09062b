/** Records what the clerks of a key-value service call and return, and checks that it is linearizable. */
import {
  checkOperations,
  kv,
  versionedKv,
  type CheckResult,
  type Operation,
  type VersionedKvOutput,
} from 'porcupine-ts';
import { type ClerkCall, type ClerkResult, clerksId, describeResult } from './clerk-call.ts';
import type { ClerkOperation } from '../../../scenario/actions/clocks.ts';
import type { EarlyEnd, Harm } from '../harm.ts';
import type { ServiceApi } from '../../../formats/recording/source-map.ts';

/** What `Clerk.Put` may return. */
const putResults = new Map<string | undefined, NonNullable<VersionedKvOutput['result']>>([
  ['OK', 'ok'],
  ['ErrVersion', 'rejected'],
  ['ErrNoKey', 'rejected'],
  ['ErrMaybe', 'maybe'],
]);

/** A late copy of a Put with a version that the key reaches later could take effect after the Put has returned. */
const unreachedVersion = 1_000_000;

export class ClerkHistory {
  readonly #api: ServiceApi;
  readonly #calls: ClerkCall[] = [];
  /** For each key, the highest version that a result has shown. A put that names it is likely to succeed. */
  readonly #versions = new Map<string, number>();
  readonly #unjudged: ClerkCall[] = [];
  readonly #unreported: ClerkCall[] = [];
  #now = 0;

  constructor(api: ServiceApi) {
    this.#api = api;
  }

  get calls(): readonly ClerkCall[] {
    return this.#calls;
  }

  latestOf(clerk: number): ClerkCall | undefined {
    return this.#calls.findLast((call) => call.clerk === clerk);
  }

  /** Each write has a value of its own. The API with versions has no Append, and gets a Put instead. */
  begin(clerk: number, { f, key }: ClerkOperation): ClerkCall {
    const value = `[${this.#calls.filter(({ input }) => input.f !== 'get').length + 1}]`;
    const named = f === 'bad-put' ? unreachedVersion : (this.#versions.get(key) ?? 0);
    const version = this.#api === 'versioned' ? named : undefined;
    const input = {
      f: f === 'get' || (f === 'append' && version === undefined) ? f : 'put',
      key,
      value,
      version,
    } as const;
    const call = { clerk, input, call: ++this.#now, return: Infinity };
    this.#calls.push(call);
    return call;
  }

  end(call: ClerkCall, result: ClerkResult): void {
    Object.assign(call, { result, return: ++this.#now });
    const { key, version = 0 } = call.input;
    if (version !== unreachedVersion)
      this.#versions.set(key, Math.max(this.#versions.get(key) ?? 0, result.version ?? version + 1));
    this.#unjudged.push(call);
    this.#unreported.push(call);
  }

  /** Returns the calls that have returned since the last time. */
  takeReturned(): ClerkCall[] {
    return this.#unreported.splice(0);
  }

  /** Checks the history up to each new return, so that the first wrong result is the one that is reported. */
  judge(): EarlyEnd | undefined {
    for (const last of this.#unjudged.splice(0)) {
      const calls = this.#calls.filter(
        ({ input, call }) => input.key === last.input.key && call < last.return,
      );
      const why = this.#api === 'versioned' ? whyWrongError(last) : undefined;
      if (why !== undefined) return { harm: harmOf(last, why) };
      const { verdict, reason = '' } = this.#check(calls, last.return);
      if (verdict === 'illegal') return { harm: harmOf(last, 'which no order of the operations explains') };
      if (verdict === 'undecided') return { unsupported: { reason, remedy: 'Use fewer clerks at a time.' } };
    }
    return undefined;
  }

  #check(calls: readonly ClerkCall[], now: number): CheckResult {
    const operations = calls.map(({ clerk, input, result, ...times }, id) => {
      const { value = '', version = 0, err } = result ?? {};
      const end: Pick<Operation<never, VersionedKvOutput>, 'outcome' | 'output' | 'return'> = times.return >
      now
        ? { outcome: 'info', output: undefined, return: Infinity }
        : {
            outcome: 'ok',
            output: { value, version, result: putResults.get(err) ?? 'ok' },
            return: times.return,
          };
      // A Put that returns ErrNoKey has seen what a Get of a missing key sees.
      const f = err === 'ErrNoKey' && times.return <= now ? 'get' : input.f;
      return { id, process: clerk, input: { ...input, f }, call: times.call, ...end };
    });
    if (this.#api === 'append') return checkOperations(kv({ absent: '' }), operations);
    return checkOperations(
      versionedKv(),
      operations.map(({ input: { f, version = 0, ...input }, ...rest }) => ({
        ...rest,
        input: { ...input, f: f === 'get' ? f : ('put' as const), version },
      })),
    );
  }
}

/** The course's tester checks no error of a missing key, so any is accepted there. */
function whyWrongError({
  input,
  result: { value = '', version = 0, err } = {},
}: ClerkCall): string | undefined {
  if (input.f === 'get')
    return err === 'OK' || (value === '' && version === 0)
      ? undefined
      : 'but a Get that finds its key must return OK';
  if (err === 'ErrNoKey' && input.version === 0) return 'but with version 0, a Put creates a missing key';
  return putResults.has(err) ? undefined : 'which is no result of a Put';
}

function harmOf(call: ClerkCall, why: string): Harm {
  return { kind: 'not-linearizable', seen: `${describeResult(call)}, ${why}.`, witness: { node: clerksId } };
}
