/**
 * Converts the requests that etcd's robustness tests record into the inputs and outputs of the etcd model.
 */
import type {
  EtcdAction,
  EtcdCondition,
  EtcdError,
  EtcdInput,
  EtcdKeyValue,
  EtcdOutput,
  EtcdRange,
  EtcdResult,
} from '../models/etcd/requests.ts';
import type { Operation } from '../operation.ts';

export interface RequestRecord {
  readonly ClientId: number;
  readonly Call: number;
  readonly Return: number;
  readonly Input: Request;
  readonly Output: Response;
}

/** A recorded etcd request. `Type` determines which one of the other fields is set. */
interface Request {
  readonly Type: string;
  readonly Range: Range & { readonly Revision: number };
  readonly Txn: {
    readonly Conditions: readonly Condition[] | null;
    readonly OperationsOnSuccess: readonly Action[] | null;
    readonly OperationsOnFailure: readonly Action[] | null;
  };
  readonly LeaseGrant: { readonly LeaseID: string };
  readonly LeaseRevoke: { readonly LeaseID: string };
  readonly Compact: { readonly Revision: number };
}

interface Range {
  readonly Start: string;
  readonly End: string;
  readonly Limit: number;
  readonly KeysOnly?: boolean;
}

interface Condition {
  readonly Key: string;
  readonly ExpectedRevision: number;
  readonly ExpectedVersion?: number;
}

interface Action {
  readonly Type: string;
  readonly Range: Range;
  readonly Put: { readonly Key: string; readonly Value: Value; readonly LeaseID: string };
  readonly Delete: { readonly Key: string };
}

interface Value {
  readonly Value?: string;
  /** The hash of the value, which etcd's tests record instead of `Value` if the value is long. */
  readonly Hash?: number;
}

interface Response {
  readonly Revision: number;
  readonly Range: Result | null;
  readonly Txn: { readonly Failure: boolean; readonly Results: readonly Result[] | null } | null;
  /** Set if the client does not know whether the request took effect. */
  readonly Error?: string;
  /** Set if the server rejected the request. */
  readonly ClientError?: string;
  readonly Persisted?: boolean;
  readonly PersistedRevision?: number;
}

interface Result {
  readonly KVs: readonly KeyValue[] | null;
  readonly Count: number;
  readonly Deleted?: number;
}

interface KeyValue {
  readonly Key: string;
  readonly Value: Value;
  readonly ModRevision: number;
  readonly Version?: number;
}

export function operationOf(
  { ClientId, Call, Return, Input, Output }: RequestRecord,
  id: number,
): Operation<EtcdInput, EtcdOutput> {
  const input = inputOf(Input);
  const fields = { id, process: ClientId, input, call: Call };
  if ((Output.Error ?? '') === '')
    return { ...fields, output: outputOf(input, Output), return: Return, outcome: 'ok' };
  // If a lease grant got no response, its lease id is unknown and no client can use the lease. Such a grant
  // is treated as failed.
  const isUnusable = input.f === 'leaseGrant' && input.lease === '0';
  return { ...fields, output: undefined, return: Infinity, outcome: isUnusable ? 'fail' : 'info' };
}

function inputOf(request: Request): EtcdInput {
  switch (request.Type) {
    case 'range': {
      const { Revision } = request.Range;
      return { ...rangeOf(request.Range), ...(Revision !== 0 && { revision: Revision }) };
    }
    case 'txn': {
      const { Conditions, OperationsOnSuccess, OperationsOnFailure } = request.Txn;
      return {
        f: 'txn',
        conditions: (Conditions ?? []).map(conditionOf),
        success: (OperationsOnSuccess ?? []).map(actionOf),
        failure: (OperationsOnFailure ?? []).map(actionOf),
      };
    }
    case 'leaseGrant':
      return { f: 'leaseGrant', lease: request.LeaseGrant.LeaseID };
    case 'leaseRevoke':
      return { f: 'leaseRevoke', lease: request.LeaseRevoke.LeaseID };
    case 'compact':
      return { f: 'compact', revision: request.Compact.Revision };
    case 'defragment':
      return { f: 'defragment' };
    default:
      throw new TypeError(`its type is ${JSON.stringify(request.Type)}`);
  }
}

function rangeOf({ Start, End, Limit, KeysOnly }: Range): EtcdRange {
  return {
    f: 'range',
    key: Start,
    ...(End !== '' && { end: End }),
    ...(Limit !== 0 && { limit: Limit }),
    ...(KeysOnly === true && { keysOnly: true }),
  };
}

/**
 * Converts a transaction's condition. If the condition has both an expected version and an expected revision,
 * the version is used.
 */
function conditionOf({ Key, ExpectedRevision, ExpectedVersion = 0 }: Condition): EtcdCondition {
  return ExpectedVersion > 0
    ? { key: Key, version: ExpectedVersion }
    : { key: Key, modRevision: ExpectedRevision };
}

function actionOf({ Type, Range, Put, Delete }: Action): EtcdAction {
  switch (Type) {
    case 'range-operation':
      return rangeOf(Range);
    case 'put-operation': {
      const put = { f: 'put', key: Put.Key, value: valueOf(Put.Value) } as const;
      return Put.LeaseID === '0' ? put : { ...put, lease: Put.LeaseID };
    }
    case 'delete-operation':
      return { f: 'delete', key: Delete.Key };
    default:
      throw new TypeError(`the type of an operation is ${JSON.stringify(Type)}`);
  }
}

function outputOf(input: EtcdInput, output: Response): EtcdOutput {
  const { Revision, PersistedRevision = 0 } = output;
  if (output.Persisted === true) {
    return { persisted: true, ...(PersistedRevision !== 0 && { revision: PersistedRevision }) };
  }
  if (output.ClientError !== undefined && output.ClientError !== '')
    return { error: errorOf(output.ClientError) };
  switch (input.f) {
    case 'range':
      return { ...readOf(output.Range), revision: Revision };
    case 'txn': {
      const { Failure = false, Results } = output.Txn ?? {};
      const actions = Failure ? input.failure : input.success;
      const results = (Results ?? []).map((result, index) => resultOf(actions[index], result));
      return { revision: Revision, succeeded: !Failure, results };
    }
    case 'compact':
    case 'defragment':
      return {};
    default:
      return { revision: Revision };
  }
}

function errorOf(text: string): EtcdError {
  if (text.includes('has been compacted')) return 'compacted';
  if (text.includes('future revision')) return 'future revision';
  throw new TypeError(`its error is ${JSON.stringify(text)}`);
}

function resultOf(action: EtcdAction | undefined, result: Result): EtcdResult {
  if (action?.f === 'range') return readOf(result);
  return action?.f === 'delete' ? { deleted: result.Deleted ?? 0 } : {};
}

function readOf(result: Result | null): EtcdResult {
  return { kvs: (result?.KVs ?? []).map(keyValueOf), count: result?.Count ?? 0 };
}

function keyValueOf({ Key, Value, ModRevision, Version }: KeyValue): EtcdKeyValue {
  return {
    key: Key,
    value: valueOf(Value),
    modRevision: ModRevision,
    ...(Version !== undefined && { version: Version }),
  };
}

/** etcd's tests record only the hash of a value that has at least this many bytes. */
const hashedFrom = 20;

function valueOf({ Value = '', Hash = 0 }: Value): string {
  if (Hash !== 0) return `hash ${Hash}`;
  const bytes = new TextEncoder().encode(Value);
  return bytes.length < hashedFrom ? Value : `hash ${fnv1a(bytes)}`;
}

function fnv1a(bytes: Uint8Array): number {
  return bytes.reduce((hash, byte) => Math.imul(hash ^ byte, 0x01000193), 0x811c9dc5) >>> 0;
}
