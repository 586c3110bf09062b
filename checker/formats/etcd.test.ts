import { describe, expect, test } from '@jest/globals';
import { checkOperations } from '../check.ts';
import { etcd } from '../models/etcd.ts';
import { parseEtcd } from './etcd.ts';
import { goldenFile } from '../testing/golden.ts';

const { expectError } = goldenFile(import.meta.dirname, 'etcd');

/** Returns a request with all the fields that etcd's recorder writes, most of them empty. */
function recorded(input: object, output: object, call = 1): object {
  const requests = {
    Range: null,
    Txn: null,
    LeaseGrant: null,
    LeaseRevoke: null,
    Defragment: null,
    Compact: null,
  };
  const responses = {
    ...requests,
    ClientError: '',
    Revision: 0,
    Persisted: false,
    PersistedRevision: 0,
    Error: '',
  };
  const Output = { ...responses, ...output };
  return {
    ClientId: 3,
    Input: { ...requests, ...input },
    Call: call,
    Output,
    Return: call + 5,
    Metadata: Output,
  };
}
const put = (value: string, lease = 0) => ({
  Type: 'put-operation',
  Range: { Start: '', End: '', Limit: 0, KeysOnly: false },
  Put: { Key: 'a', Value: { Value: value }, LeaseID: lease },
  Delete: { Key: '' },
});
const txn = (operation: object) => ({
  Type: 'txn',
  Txn: { Conditions: null, OperationsOnSuccess: [operation], OperationsOnFailure: null },
});
const written = { Txn: { Failure: false, Results: [{ KVs: null, Count: 0, Deleted: 0 }] }, Revision: 2 };
const range = { Type: 'range', Range: { Start: 'a', End: '', Limit: 0, KeysOnly: false, Revision: 0 } };
const parse = (...requests: readonly object[]) =>
  parseEtcd([
    { name: 'operations.json', text: requests.map((each) => `${JSON.stringify(each)}\n`).join('') },
  ]);

describe('requests that the robustness tests of etcd recorded', () => {
  test('are read from several files, on one line each or on many', () => {
    const lines = JSON.stringify(recorded(txn(put('1')), written));
    const kvs = [{ Key: 'a', Value: { Value: '1' }, ModRevision: 2, Version: 1 }];
    const read = recorded(range, { Range: { KVs: kvs, Count: 1 }, Revision: 2 }, 9);
    const history = parseEtcd([
      { name: 'client-1', text: `${lines}\n${lines}\n` },
      { name: 'client-2', text: `${JSON.stringify(read, null, 2)}\n` },
    ]);
    expect(history).toEqual([
      expect.objectContaining({ id: 0, process: 3, call: 1, return: 6, outcome: 'ok' }),
      expect.objectContaining({ id: 1, output: { revision: 2, succeeded: true, results: [{}] } }),
      expect.objectContaining({
        id: 2,
        input: { f: 'range', key: 'a' },
        output: { revision: 2, kvs: [{ key: 'a', value: '1', modRevision: 2, version: 1 }], count: 1 },
      }),
    ]);
    expect(checkOperations(etcd(), history.slice(1)).verdict).toBe('linearizable');
    expect(checkOperations(etcd(), history).verdict).toBe('illegal');
  });

  test('include every kind of request and response', () => {
    const conditions = [{ Key: 'a', ExpectedRevision: 4 }, { Key: 'b', ExpectedRevision: 0, ExpectedVersion: 2 }];
    const remove = { ...put(''), Type: 'delete-operation', Delete: { Key: 'a' } };
    const both = { Conditions: conditions, OperationsOnSuccess: [remove], OperationsOnFailure: [{ ...put(''), Type: 'range-operation', Range: { Start: 'a', End: 'c', Limit: 7 } }] };
    const error = (ClientError: string) => ({ ClientError: `mvcc: required revision ${ClientError}` });
    const history = parse(
      recorded({ Type: 'txn', Txn: both }, { Txn: { Failure: false, Results: [{ KVs: null, Count: 0, Deleted: 1 }] }, Revision: 5 }),
      recorded({ Type: 'txn', Txn: both }, { Txn: { Failure: true, Results: [{ KVs: [], Count: 0, Deleted: 0 }] }, Revision: 5 }),
      recorded({ Type: 'leaseGrant', LeaseGrant: { LeaseID: 8 } }, { LeaseGrant: { LeaseID: 0 }, Revision: 5 }),
      recorded({ Type: 'leaseRevoke', LeaseRevoke: { LeaseID: 8 } }, { LeaseRevoke: {}, Revision: 5 }),
      recorded({ Type: 'compact', Compact: { Revision: 3 } }, { Compact: {}, Revision: -1 }),
      recorded({ Type: 'compact', Compact: { Revision: 3 } }, error('has been compacted')),
      recorded({ Type: 'compact', Compact: { Revision: 9 } }, error('is a future revision')),
      recorded({ Type: 'defragment', Defragment: {} }, { Defragment: {}, Revision: -1 }),
      recorded(txn(put('1')), { Persisted: true, PersistedRevision: 6 }),
    );
    expect(history.map(({ input, output }) => [input, output])).toEqual([
      [
        {
          f: 'txn',
          conditions: [{ key: 'a', modRevision: 4 }, { key: 'b', version: 2 }],
          success: [{ f: 'delete', key: 'a' }],
          failure: [{ f: 'range', key: 'a', end: 'c', limit: 7 }],
        },
        { revision: 5, succeeded: true, results: [{ deleted: 1 }] },
      ],
      [expect.anything(), { revision: 5, succeeded: false, results: [{ kvs: [], count: 0 }] }],
      [{ f: 'leaseGrant', lease: '8' }, { revision: 5 }],
      [{ f: 'leaseRevoke', lease: '8' }, { revision: 5 }],
      [{ f: 'compact', revision: 3 }, {}],
      [{ f: 'compact', revision: 3 }, { error: 'compacted' }],
      [{ f: 'compact', revision: 9 }, { error: 'future revision' }],
      [{ f: 'defragment' }, {}],
      [expect.anything(), { persisted: true, revision: 6 }],
    ]);
  }); // prettier-ignore

  test('are pending if the client saw an error, except for a grant of an unknown lease', () => {
    const failed = { Error: 'context deadline exceeded' };
    const granted = recorded({ Type: 'leaseGrant', LeaseGrant: { LeaseID: 0 } }, failed);
    const history = parse(recorded(txn(put('1')), failed), granted);
    expect(history.map(({ outcome, output }) => [outcome, output])).toEqual([
      ['info', undefined],
      ['fail', undefined],
    ]);
  });

  test('keep 63-bit lease ids exact, and hash long values', () => {
    const text = JSON.stringify(recorded(txn(put('a value of some length', 1)), written));
    const exact = text.replace('"LeaseID":1', '"LeaseID": 7587886124023409419');
    expect(parseEtcd([{ name: 'x', text: exact }])[0]?.input).toMatchObject({
      success: [{ f: 'put', lease: '7587886124023409419', value: 'hash 3180527134' }],
    });
  });

  test.each([
    ['{"ClientId": 1', /operations.json, line 2: .*JSON/],
    ['{"ClientId": 1}', /line 2: /],
    [JSON.stringify(recorded({ Type: 'watch' }, {})), /line 2: .*"watch"/],
    [
      JSON.stringify(recorded({ Type: 'compact', Compact: { Revision: 3 } }, { ClientError: 'no' })),
      /line 2: .*"no"/,
    ],
  ])('are rejected with their line number if invalid: %s', (line, message) => {
    const text = `${JSON.stringify(recorded(txn(put('1')), written))}\n${line}\n`;
    expectError(() => parseEtcd([{ name: 'operations.json', text }]), 'bad-format', message);
  });
});
