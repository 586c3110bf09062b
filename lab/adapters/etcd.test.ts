import { expect, test } from '@jest/globals';
import type { NodeHandle } from './adapter.ts';
import { Refusal } from './refusal.ts';
import { etcd } from './etcd.ts';

test('reports the status of a learner, although a learner refuses to list the members', async () => {
  const raft = { term: 4, commit: 9, applied: 8, lead: '1f', raftState: 'StateFollower' };
  const responses = new Map([
    ['/debug/vars', { status: 200, json: { 'raft.status': raft } }],
    [
      '/v3/cluster/member/list',
      { status: 400, json: { error: 'etcdserver: rpc not supported for learner' } },
    ],
  ]);
  const learner = { http: (_method: string, path: string) => Promise.resolve(responses.get(path)) };
  expect(await etcd.status?.(learner as unknown as NodeHandle)).toEqual({
    role: 'follower',
    term: 4,
    commitIndex: 9,
    appliedIndex: 8,
    leader: null,
  });
});

/** Returns a fake etcd member whose HTTP gateway responds to every request with the error `json`. */
const failing = (json: object): NodeHandle =>
  ({
    http: () => Promise.resolve({ status: 429, json }),
    refuse: (type: 'out-of-space', why: string) => {
      throw new Refusal(type, why);
    },
  }) as unknown as NodeHandle;

test('does not treat "space exceeded" as a refusal, because etcd has applied the write', async () => {
  const full = 'etcdserver: mvcc: database space exceeded';
  const written = etcd.write(failing({ error: full, message: full }), 'x', 'one');
  await expect(written).rejects.not.toBeInstanceOf(Refusal);
  await expect(written).rejects.toThrow(full);
});

test('parses gateway errors without the field `error`, as etcd 3.6 sends them', async () => {
  const written = etcd.write(failing({ code: 8, message: 'etcdserver: too many requests' }), 'x', 'one');
  await expect(written).rejects.toBeInstanceOf(Refusal);
});

test('does not treat an error that only quotes a refusal as one', async () => {
  const message = 'proxy: timed out after a retry for etcdserver: too many requests';
  await expect(etcd.write(failing({ message }), 'x', 'one')).rejects.not.toBeInstanceOf(Refusal);
});

test('returns a digest only if nothing was committed beyond its index', async () => {
  const digest = (raftIndex: string) => {
    const json = { raftAppliedIndex: '7', raftIndex, header: { revision: '5' } };
    return etcd.digest?.({ http: () => Promise.resolve({ status: 200, json }) } as unknown as NodeHandle);
  };
  expect(await digest('7')).toMatchObject({ appliedIndex: 7 });
  await expect(digest('8')).rejects.toThrow();
});
