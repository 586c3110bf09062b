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

/** No key reaches this version, so no late attempt of a `bad-put` takes effect. */
const unreachedVersion = 1_000_000;

export class ClerkHistory {
  readonly #api: ServiceApi;
  readonly #calls: ClerkCall[] = [];
  /** For each key, the highest version that a result has shown. A put that names it is likely to succeed. */
  readonly #versions = new Map<string, number>();
  readonly #early = new Set<ClerkCall>();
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
    const known = this.#versions.get(key) ?? 0;
    const named = f === 'bad-put' ? unreachedVersion : known + Number(f === 'early-put');
    const version = this.#api === 'versioned' ? named : undefined;
    const input = {
      f: f === 'get' || (f === 'append' && version === undefined) ? f : 'put',
      key,
      value,
      version,
    } as const;
    const call = { clerk, input, call: ++this.#now, return: Infinity };
    this.#calls.push(call);
    if (f === 'early-put' && version !== undefined) this.#early.add(call);
    return call;
  }

  end(call: ClerkCall, result: ClerkResult): void {
    Object.assign(call, { result, return: ++this.#now });
    const { key, version = 0 } = call.input;
    if (version !== unreachedVersion && !this.#mayApplyLater(call))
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

  /** Even on a correct service, a late attempt of a refused `early-put` succeeds once the key has its version. */
  #mayApplyLater(call: ClerkCall): boolean {
    return this.#early.has(call) && call.result?.err !== 'OK';
  }

  #check(calls: readonly ClerkCall[], now: number): CheckResult {
    const operations = calls.map((call, id) => {
      const { clerk, input, result } = call;
      const isOpen = call.return > now || this.#mayApplyLater(call);
      const { value = '', version = 0, err } = result ?? {};
      const end: Pick<Operation<never, VersionedKvOutput>, 'outcome' | 'output' | 'return'> = isOpen
        ? { outcome: 'info', output: undefined, return: Infinity }
        : {
            outcome: 'ok',
            output: { value, version, result: putResults.get(err) ?? 'ok' },
            return: call.return,
          };
      // A Put that returns ErrNoKey has seen what a Get of a missing key sees.
      const f = err === 'ErrNoKey' && !isOpen ? 'get' : input.f;
      return { id, process: clerk, input: { ...input, f }, call: call.call, ...end };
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
