import { expect, test } from '@jest/globals';
import type { NodeHandle } from './adapter.ts';
import { Refusal } from './refusal.ts';
import { etcd } from './etcd.ts';

test('a learner has a status, although it tells nobody who the members are', async () => {
  const raft = { term: 4, commit: 9, applied: 8, lead: '1f', raftState: 'StateFollower' };
  const answers = new Map([
    ['/debug/vars', { status: 200, json: { 'raft.status': raft } }],
    [
      '/v3/cluster/member/list',
      { status: 400, json: { error: 'etcdserver: rpc not supported for learner' } },
    ],
  ]);
  const learner = { http: (_method: string, path: string) => Promise.resolve(answers.get(path)) };
  expect(await etcd.status(learner as unknown as NodeHandle)).toEqual({
    ...{ role: 'follower', term: 4, commitIndex: 9, appliedIndex: 8, leader: null },
  });
});

/** A member that answers every request with this error of its gateway. */
const failing = (json: object): NodeHandle =>
  ({
    http: () => Promise.resolve({ status: 429, json }),
    refuse: (type: 'out-of-space', why: string) => {
      throw new Refusal(type, why);
    },
  }) as unknown as NodeHandle;

test('a write that found the space exceeded was applied, so it is not refused', async () => {
  const full = 'etcdserver: mvcc: database space exceeded';
  const written = etcd.write(failing({ error: full, message: full }), 'x', 'one');
  await expect(written).rejects.not.toBeInstanceOf(Refusal);
  await expect(written).rejects.toThrow(full);
});

test('an error of a gateway without the field `error`, as from 3.6 on, is understood', async () => {
  const written = etcd.write(failing({ code: 8, message: 'etcdserver: too many requests' }), 'x', 'one');
  await expect(written).rejects.toBeInstanceOf(Refusal);
});
