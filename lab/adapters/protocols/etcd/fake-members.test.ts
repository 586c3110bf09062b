import { expect, test } from '@jest/globals';
import type { AppendEntries, Configuration } from '../../../formats/history/rpc.ts';
import { readCall, writeCall } from './messages.ts';
import { FakeMembers } from './fake-members.ts';
import { readMessage, writeMessage } from './raftpb.ts';

const voters = ['n1', 'n2', 'n3'];
const addresses = new Map([...voters, 'n4'].map((name) => [name, `${name}:7000`]));
const newMembers = () => new FakeMembers('n1', voters, addresses, 'token');

const append = (...configurations: readonly Configuration[]): AppendEntries => ({
  type: 'AppendEntries',
  term: 2,
  prevLogIndex: 3,
  prevLogTerm: 1,
  leaderCommit: 0,
  entries: configurations.map((configuration) => ({ term: 2, configuration })),
});

test('round-trips adding, promoting and removing a member as etcd changes', () => {
  const configurations = [
    { voters, learners: ['n4'] },
    { voters: [...voters, 'n4'], learners: [] },
    { voters: ['n1', 'n2', 'n4'], learners: [] },
  ];
  const sent = writeMessage(writeCall(newMembers().write(append(...configurations)), false));
  const received = newMembers().read(readCall(readMessage(sent)) as AppendEntries) as AppendEntries;
  expect(received.entries.map(({ configuration }) => configuration)).toEqual(configurations);
});

test.each([
  [{ voters: ['n1'], learners: [] }, 'joint-change'],
  [{ voters: ['n1', 'n2'], learners: ['n3'] }, 'demotion'],
  [{ voters: ['n2', 'n3'], learners: [] }, 'self-removal'],
])('rejects the configuration %j, which etcd cannot reach in one change', (configuration, code) => {
  expect(() => newMembers().write(append(configuration))).toThrow(
    expect.objectContaining({ name: 'Untranslatable', code }),
  );
});

test('a re-added peer keeps its new ID, even if a late message has the old one', () => {
  const members = newMembers();
  const old = members.idOf('n3');
  members.setId('n3', '77');
  members.setId('n3', old);
  expect(members.idOf('n3')).toBe('77');
});
