import { expect, test } from '@jest/globals';
import type { AppendEntries, Configuration } from '../../../formats/history/rpc.ts';
import { readCall, writeCall } from './messages.ts';
import { PlayedMembers } from './played-members.ts';
import { readMessage, writeMessage } from './raftpb.ts';

const voters = ['n1', 'n2', 'n3'];
const addresses = new Map([...voters, 'n4'].map((name) => [name, `${name}:7000`]));
const played = () => new PlayedMembers('n1', voters, addresses, 'token');

const append = (...configurations: readonly Configuration[]): AppendEntries => ({
  ...{ type: 'AppendEntries', term: 2, prevLogIndex: 3, prevLogTerm: 1, leaderCommit: 0 },
  entries: configurations.map((configuration) => ({ term: 2, configuration })),
});

test('a member that is added, promoted and removed comes through as changes of etcd', () => {
  const configurations = [
    { voters, learners: ['n4'] },
    { voters: [...voters, 'n4'], learners: [] },
    { voters: ['n1', 'n2', 'n4'], learners: [] },
  ];
  const sent = writeMessage(writeCall(played().write(append(...configurations)), false));
  const heard = played().read(readCall(readMessage(sent)) as AppendEntries) as AppendEntries;
  expect(heard.entries.map(({ configuration }) => configuration)).toEqual(configurations);
});

test.each([
  [{ voters: ['n1'], learners: [] }, 'joint-change'],
  [{ voters: ['n1', 'n2'], learners: ['n3'] }, 'demotion'],
  [{ voters: ['n2', 'n3'], learners: [] }, 'self-removal'],
])('rejects the configuration %j, which etcd cannot reach in one change', (configuration, code) => {
  expect(() => played().write(append(configuration))).toThrow(
    expect.objectContaining({ name: 'Untranslatable', code }),
  );
});

test('a peer that is added again goes by its new number, also if a late message has the old one', () => {
  const members = played();
  const old = members.idOf('n3');
  members.isCalled('n3', '77');
  members.isCalled('n3', old);
  expect(members.idOf('n3')).toBe('77');
});
