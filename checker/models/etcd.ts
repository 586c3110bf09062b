/** A model of the etcd API: ranges, transactions, leases and compactions, with their revisions. */
import { formatValue } from '../format-value.ts';
import type { Model } from '../model.ts';
import { contradict } from './etcd/contradict.ts';
import { admitUnknown, foresee } from './etcd/foresee.ts';
import type { EtcdAction, EtcdInput, EtcdKeyValue, EtcdOutput, EtcdResult } from './etcd/requests.ts';
import { changesIn } from './etcd/reads-and-changes.ts';
import { settle } from './etcd/settle.ts';
import { emptyStore, type EtcdState, hashOfState, respond, sameState } from './etcd/store.ts';
import { between } from './etcd/sorted-map.ts';

/**
 * Returns the model of an initially empty etcd store. Its histories are not partitioned by key, since
 * transactions and revisions span all keys.
 */
export function etcd(): Model<EtcdState, EtcdInput, EtcdOutput> {
  return {
    name: 'etcd',
    knows: ['range', 'txn', 'leaseGrant', 'leaseRevoke', 'compact', 'defragment'],
    isValidOutput,
    init: () => emptyStore,
    step,
    equal: sameState,
    hash: hashOfState,
    readOnly: isReadOnly,
    decide: contradict,
    settle,
    foresee: (operations) => foresee(operations, step),
    admitUnknown,
    describeOperation,
    describeState: ({ revision, keys }) =>
      `revision ${revision}: ${formatValue(Object.fromEntries([...between(keys)].map(([key, { value }]) => [key, value])))}`,
  };
}

function step(state: EtcdState, input: EtcdInput, output: EtcdOutput | undefined): EtcdState | undefined {
  // A response must carry the current revision or the next one. Test the revision first, for speed: the
  // search tries most requests at many revisions, and all but one of those attempts fail this test.
  const ahead = (output?.revision ?? state.revision) - state.revision;
  if (ahead !== 0 && ahead !== 1) return undefined;
  const { state: next, output: given } = respond(state, input);
  if (output !== undefined) return given !== undefined && isGiven(output, given) ? next : undefined;
  if (next.revision > state.revision) return { ...next, isAnswered: false };
  // This request got no response and changed no key. If it was a lease revocation, treat it as having had no
  // effect. A later put may need the lease, and no successful response requires the lease to be gone.
  return input.f === 'leaseRevoke' ? state : next;
}

function isGiven(output: EtcdOutput, given: EtcdOutput): boolean {
  const { revision, persisted = false, results = [] } = output;
  if (persisted) return revision === undefined || revision === given.revision;
  return (
    output.error === given.error &&
    revision === given.revision &&
    output.succeeded === given.succeeded &&
    (given.results ?? []).every((each, index) => isSameResult(results[index] ?? {}, each)) &&
    // The model keeps no old revisions. So for a read at an older revision, the returned keys are not
    // checked.
    (given.kvs === undefined || isSameResult(output, given))
  );
}

function isSameResult(response: EtcdResult, { kvs = [], count, deleted }: EtcdResult): boolean {
  const { kvs: responseKvs = [] } = response;
  return (
    response.count === count &&
    response.deleted === deleted &&
    responseKvs.length === kvs.length &&
    kvs.every((each, index) => isSameKeyValue(responseKvs[index], each))
  );
}

function isSameKeyValue(response: EtcdKeyValue | undefined, stored: EtcdKeyValue): boolean {
  return (
    response?.key === stored.key &&
    response.value === stored.value &&
    response.modRevision === stored.modRevision &&
    (response.version ?? stored.version) === stored.version
  );
}

/** Whether the request changed nothing, as far as its response shows. */
function isReadOnly(input: EtcdInput, output: EtcdOutput | undefined): boolean {
  if (output?.error !== undefined || input.f === 'range' || input.f === 'defragment') return true;
  if (input.f !== 'txn') return false;
  const changes = changesIn(input, output) ?? [...input.success, ...input.failure];
  return changes.every(({ f }) => f === 'range');
}

function isValidOutput(input: EtcdInput, output: EtcdOutput): boolean {
  const { revision, succeeded, results = [], persisted = false, error } = output;
  if (persisted || error !== undefined || input.f === 'compact' || input.f === 'defragment') return true;
  if (typeof revision !== 'number') return false;
  if (input.f === 'range') return Array.isArray(output.kvs);
  if (input.f !== 'txn') return true;
  return (
    typeof succeeded === 'boolean' && results.length === (succeeded ? input.success : input.failure).length
  );
}

function describeOperation(input: EtcdInput, output: EtcdOutput | undefined): string {
  return `${describeInput(input)} → ${output === undefined ? '?' : describeOutput(output)}`;
}

function describeInput(input: EtcdInput): string {
  switch (input.f) {
    case 'range':
      return `${describeAction(input)}${input.revision === undefined ? '' : ` at revision ${input.revision}`}`;
    case 'txn': {
      const { conditions, success, failure } = input;
      const then = success.map(describeAction).join(', ');
      if (conditions.length === 0) return then;
      const wanted = conditions.map(({ key, ...rest }) => `${key} has ${formatValue(rest)}`).join(' and ');
      return `if ${wanted} then (${then}) else (${failure.map(describeAction).join(', ')})`;
    }
    case 'compact':
      return `compact ${input.revision}`;
    case 'defragment':
      return 'defragment';
    default:
      return `${input.f} ${input.lease}`;
  }
}

function describeAction(action: EtcdAction): string {
  const { f, key } = action;
  if (f === 'put') return `put ${key} = ${formatValue(action.value)}`;
  return f === 'range' && action.end !== undefined ? `range ${key} to ${action.end}` : `${f} ${key}`;
}

function describeOutput({ revision, error, persisted, results, ...result }: EtcdOutput): string {
  if (error !== undefined) return error;
  const at = revision === undefined ? '' : ` at revision ${revision}`;
  const descriptions = [...(result.kvs === undefined ? [] : [result]), ...(results ?? [])].map(
    describeResult,
  );
  return `${persisted === true ? 'took effect' : descriptions.length === 0 ? 'ok' : descriptions.join(', ')}${at}`;
}

function describeResult({ kvs, deleted }: EtcdResult): string {
  if (kvs === undefined) return deleted === undefined ? 'ok' : `deleted ${deleted}`;
  const descriptions = kvs.map(
    ({ key, value, modRevision }) => `${key} = ${formatValue(value)} of ${modRevision}`,
  );
  return `[${descriptions.join(', ')}]`;
}
