import { describe, expect, test } from '@jest/globals';
import type { MessageLine } from '../../formats/history/messages.ts';
import type { Answer, Call, LogEntry } from '../../formats/history/rpc.ts';
import { brokenByMessages, type Sighting } from './heard-rules.ts';

interface Said {
  readonly from: string;
  readonly to: string;
  readonly call: Call;
  readonly answer?: Answer | undefined;
}

const first = { voters: ['n1', 'n2', 'n3'], outgoing: [] };

/** Numbers the messages and gives each a time; an answer follows the call that it answers. */
function conversation(...said: readonly Said[]): readonly MessageLine[] {
  const messages: MessageLine[] = [];
  for (const [id, { from, to, call, answer }] of said.entries()) {
    messages.push({ time: messages.length, id, from, to, call });
    if (answer !== undefined) messages.push({ time: messages.length, re: id, answer });
  }
  return messages;
}

const vote = (from: string, to: string, term: number, voteGranted: boolean, last = 0): Said => ({
  ...{ from, to, call: { type: 'RequestVote', term, lastLogIndex: last, lastLogTerm: last } },
  answer: { term, voteGranted },
});
const append = (
  from: string,
  to: string,
  term: number,
  after: readonly [index: number, term: number],
  entries: readonly (number | LogEntry)[],
  leaderCommit: number,
  answer?: Answer,
): Said => ({
  ...{ from, to, answer },
  call: {
    ...{ type: 'AppendEntries', term, prevLogIndex: after[0], prevLogTerm: after[1], leaderCommit },
    entries: entries.map((entry) => (typeof entry === 'number' ? { term: entry, command: 'x' } : entry)),
  },
});
const rulesIn = (messages: readonly MessageLine[], seen: readonly Sighting[] = [], begins = first) =>
  brokenByMessages(messages, begins, seen).map(({ rule }) => rule);

test('an election, an entry that a majority has, and its commit break no rule', () => {
  const messages = conversation(
    vote('n1', 'n2', 1, true),
    vote('n1', 'n3', 1, true),
    append('n1', 'n2', 1, [0, 0], [1], 0, { term: 1, success: true }),
    append('n1', 'n3', 1, [1, 1], [], 1, { term: 1, success: false }),
  );
  expect(rulesIn(messages)).toEqual([]);
});

test('a node that is added again with an empty disk has promised nothing, and is held to what it says from then on', () => {
  const before = [
    vote('n1', 'n2', 5, true),
    append('n1', 'n2', 5, [0, 0], [5], 0, { term: 5, success: true }),
  ];
  const after = [vote('n3', 'n2', 3, true), vote('n3', 'n2', 5, true)];
  const ended = { node: 'n2', timeNs: 3.5 };
  const emptied = [{ ...ended, isEmptied: true }];
  expect(rulesIn(conversation(...before, ...after), [ended])).toContain('term-remembered');
  expect(rulesIn(conversation(...before, ...after), emptied)).toEqual([]);
  expect(rulesIn(conversation(...before, ...after, vote('n1', 'n2', 5, true)), emptied)).toEqual([
    'one-vote-a-term',
  ]);
  // A heartbeat stands for equal ones after it, and so has answers of both disks.
  const beats = conversation(...before, append('n1', 'n2', 5, [0, 0], [], 0));
  const answered = [...beats, { time: 6, re: 2, answer: { term: 3, success: false } }];
  expect(rulesIn(answered, [{ ...ended, timeNs: 5, isEmptied: true }])).toEqual([]);
});

test('entries that candidates have before anybody has led are in every log, and committed', () => {
  const won = vote('n1', 'n2', 2, true, 1);
  expect(rulesIn(conversation(won, append('n1', 'n2', 2, [1, 1], [2], 1)))).toEqual([]);
  expect(rulesIn(conversation(won, append('n1', 'n2', 2, [1, 1], [2], 2)))).toEqual(['committed-on-quorum']);
});

test('entries of term 0, with which some logs begin, need no leader to be committed', () => {
  const call = { type: 'RequestVote', term: 1, lastLogIndex: 1, lastLogTerm: 0 } as const;
  const won = { from: 'n1', to: 'n2', call, answer: { term: 1, voteGranted: true } };
  const next = (commit: number) => append('n1', 'n2', 1, [1, 0], [1], commit);
  expect(rulesIn(conversation(won, next(1)))).toEqual([]);
  expect(rulesIn(conversation(won, next(2)))).toEqual(['committed-on-quorum']);
});

test('an acknowledgement counts that a later heartbeat got, which is like the first', () => {
  const said = conversation(
    vote('n1', 'n2', 1, true),
    append('n1', 'n2', 1, [0, 0], [1, 1], 0),
    append('n1', 'n2', 1, [2, 1], [], 0, { term: 1, success: true, matchIndex: 1 }),
  );
  const again: MessageLine = { time: 10, re: 2, answer: { term: 1, success: true, matchIndex: 2 } };
  const commits = append('n1', 'n3', 1, [2, 1], [], 2).call;
  const commit: MessageLine = { time: 11, id: 9, from: 'n1', to: 'n3', call: commits };
  expect(rulesIn([...said, again, commit])).toEqual([]);
  expect(rulesIn([...said, commit])).toEqual(['committed-on-quorum']);
});

test('a second vote in a term breaks another rule after a restart', () => {
  const messages = conversation(vote('n1', 'n2', 1, true), vote('n3', 'n2', 1, true));
  expect(rulesIn(messages)).toEqual(['one-vote-a-term']);
  expect(rulesIn(messages, [{ node: 'n2', timeNs: 2 }])).toEqual(['votes-remembered']);
});

test('a pre-vote is no vote', () => {
  const asked = vote('n3', 'n2', 1, true);
  const pre = { ...asked, call: { ...asked.call, preVote: true } };
  expect(rulesIn(conversation(vote('n1', 'n2', 1, true), pre))).toEqual([]);
});

test('a vote counts also if its answer names the term from before the request, an acknowledgement does not', () => {
  const early = { ...vote('n1', 'n2', 2, true), answer: { term: 1, voteGranted: true } };
  const later = { ...vote('n1', 'n2', 2, true), answer: { term: 3, voteGranted: true } };
  const sent = append('n1', 'n2', 2, [0, 0], [2], 0, { term: 1, success: true });
  expect(rulesIn(conversation(early, sent))).toEqual([]);
  expect(rulesIn(conversation(later, append('n1', 'n2', 2, [0, 0], [2], 0)))).toEqual(['elected-by-quorum']);
  expect(rulesIn(conversation(early, sent, append('n1', 'n2', 2, [1, 2], [], 1)))).toEqual([
    'committed-on-quorum',
  ]);
});

test('nobody leads without the votes of a majority', () => {
  const messages = conversation(append('n1', 'n2', 1, [0, 0], [], 0));
  expect(rulesIn(messages)).toEqual(['elected-by-quorum']);
});

test('an entry is committed when a majority has it, and not before', () => {
  const led = [vote('n1', 'n2', 1, true)];
  const sent = append('n1', 'n2', 1, [0, 0], [1], 0, { term: 1, success: false });
  expect(rulesIn(conversation(...led, sent, append('n1', 'n2', 1, [1, 1], [], 1)))).toEqual([
    'committed-on-quorum',
  ]);
});

test('copies of an earlier term commit nothing by themselves', () => {
  const messages = conversation(
    vote('n1', 'n2', 2, true),
    append('n1', 'n2', 2, [0, 0], [1], 0, { term: 2, success: true }),
    append('n1', 'n2', 2, [1, 1], [], 1),
  );
  expect(rulesIn(messages)).toEqual(['commits-own-term']);
});

test('a node may repeat that an entry is committed, as another leader told it', () => {
  const messages = conversation(
    vote('n1', 'n2', 1, true),
    append('n1', 'n2', 1, [0, 0], [1], 0, { term: 1, success: true }),
    vote('n2', 'n3', 2, true, 1),
    append('n2', 'n3', 2, [1, 1], [], 1),
  );
  expect(rulesIn(messages)).toEqual([]);
});

test('a leader goes by a new configuration before it sends it', () => {
  const alone = { term: 1, configuration: { voters: ['n1'], learners: ['n2', 'n3'] } };
  const messages = conversation(
    vote('n1', 'n2', 1, true),
    append('n1', 'n2', 1, [0, 0], [1], 0),
    append('n1', 'n2', 1, [1, 1], [], 1),
    append('n1', 'n2', 1, [1, 1], [alone], 1),
  );
  expect(rulesIn(messages)).toEqual([]);
});

describe('after a gap in the capture', () => {
  const afterGap = (...said: readonly Said[]) =>
    rulesIn([{ time: 0, unheard: 'the proxy was restarted' }, ...conversation(...said)]);

  test('votes, acknowledgements and truncations may be missing', () => {
    expect(afterGap(append('n1', 'n2', 1, [0, 0], [1], 1))).toEqual([]);
    const acknowledged = append('n1', 'n2', 1, [0, 0], [1, 1], 0, { term: 1, success: true });
    expect(afterGap(acknowledged, vote('n3', 'n2', 3, true, 1))).toEqual([]);
  });

  test.each<[string, Said[]]>([
    ['one-vote-a-term', [vote('n1', 'n2', 1, true), vote('n3', 'n2', 1, true)]],
    ['one-leader-a-term', [append('n1', 'n2', 1, [0, 0], [], 0), append('n3', 'n2', 1, [0, 0], [], 0)]],
    ['entries-keep-term', [append('n1', 'n2', 3, [0, 0], [5], 0)]],
    ['leader-completeness', [append('n1', 'n2', 1, [0, 0], [1], 1), append('n3', 'n2', 2, [0, 0], [2], 0)]],
  ])('messages that contradict each other still break %s', (rule, said) => {
    expect(afterGap(...said)).toEqual([rule]);
  });
});

test('a vote for a log that lacks entries which the voter has acknowledged is seen', () => {
  const acknowledged = append('n1', 'n2', 1, [0, 0], [1], 0, { term: 1, success: true });
  const messages = conversation(vote('n1', 'n2', 1, true), acknowledged, vote('n3', 'n2', 2, true));
  expect(rulesIn(messages)).toEqual(['votes-for-newer-logs']);
});

test('a later leader may have replaced the voter’s entries', () => {
  const five = { voters: ['n1', 'n2', 'n3', 'n4', 'n5'], outgoing: [] };
  const messages = conversation(
    vote('n1', 'n2', 1, true),
    vote('n1', 'n4', 1, true),
    append('n1', 'n2', 1, [0, 0], [1], 0, { term: 1, success: true }),
    vote('n3', 'n4', 2, true),
    vote('n3', 'n5', 2, true),
    append('n3', 'n2', 2, [0, 0], [2], 0),
    vote('n5', 'n2', 3, true),
  );
  expect(rulesIn(messages, [], five)).toEqual([]);
});

test('a later leader has every entry that was called committed', () => {
  const messages = conversation(
    vote('n1', 'n2', 1, true),
    append('n1', 'n2', 1, [0, 0], [1], 0, { term: 1, success: true }),
    append('n1', 'n2', 1, [1, 1], [], 1),
    vote('n3', 'n1', 2, true),
    append('n3', 'n1', 2, [0, 0], [2], 0),
  );
  expect(rulesIn(messages)).toEqual(['leader-completeness']);
});

test('a late acknowledgement to an earlier leader proves nothing of the present log', () => {
  const late = append('n1', 'n2', 1, [0, 0], [1], 0).call;
  const messages: readonly MessageLine[] = [
    ...conversation(vote('n1', 'n2', 1, true), vote('n3', 'n1', 2, true)),
    { time: 10, id: 10, from: 'n1', to: 'n2', call: late },
    { time: 11, id: 11, from: 'n3', to: 'n2', call: { ...late, term: 2 } },
    { time: 12, re: 10, answer: { term: 1, success: true } },
    ...conversation(vote('n3', 'n2', 3, true)).map((passed) => ({ ...passed, time: 13 })),
  ];
  expect(rulesIn(messages)).toEqual([]);
});

describe('a candidate in a joint configuration', () => {
  const joint = { voters: ['n1', 'n4', 'n5'], learners: [], joint: { outgoing: ['n1', 'n2', 'n3'] } };
  const asked = (to: string): Said => {
    const call = { type: 'RequestVote', term: 2, lastLogIndex: 2, lastLogTerm: 1 } as const;
    return { from: 'n3', to, call, answer: { term: 2, voteGranted: true } };
  };
  const said = (...voters: string[]) =>
    conversation(
      vote('n1', 'n2', 1, true),
      append('n1', 'n3', 1, [0, 0], [1, { term: 1, configuration: joint }], 0),
      ...voters.map(asked),
      append('n3', 'n1', 2, [2, 1], [], 0),
    );
  const told = { node: 'n3', timeNs: 2, configuration: 2 };

  test('needs a majority of both halves', () => {
    expect(rulesIn(said('n2'), [told])).toEqual(['elected-by-quorum']);
    expect(rulesIn(said('n2', 'n1', 'n4'), [told])).toEqual([]);
  });

  test('may go by the one before, if it never told of the joint one or was started again', () => {
    expect(rulesIn(said('n2'))).toEqual([]);
    expect(rulesIn(said('n2'), [told, { node: 'n3', timeNs: 2 }])).toEqual([]);
  });
});

test('a configuration that an older snapshot tells again is in force as before', () => {
  const configuration = { ...first, learners: [] };
  const call = { type: 'InstallSnapshot', term: 2, lastIncludedIndex: 1, lastIncludedTerm: 1 } as const;
  const older = { ...call, offset: 0, data: '', done: true, configuration: { ...configuration, index: 0 } };
  const messages = conversation(
    vote('n1', 'n2', 1, true),
    append('n1', 'n2', 1, [0, 0], [1, { term: 1, configuration }], 0),
    vote('n3', 'n1', 2, true),
    { from: 'n3', to: 'n2', call: older },
    append('n3', 'n2', 2, [2, 1], [], 0),
  );
  expect(rulesIn(messages, [{ node: 'n3', timeNs: 2, configuration: 2 }])).toEqual([]);
});

test('a single voter commits each change by itself, also if a newcomer is not told yet', () => {
  const alone = { voters: ['n1'], outgoing: [] };
  const adding = (learner: string) => ({ term: 1, configuration: { voters: ['n1'], learners: [learner] } });
  const messages = conversation(append('n1', 'n2', 1, [0, 0], [1, adding('n2'), adding('n3')], 0));
  expect(rulesIn(messages, [], alone)).toEqual([]);
});

describe('an entry that a node has acknowledged', () => {
  const taken = append('n1', 'n2', 1, [0, 0], [1, 1], 0, { term: 1, success: true });
  const elected = [vote('n1', 'n2', 1, true), vote('n1', 'n3', 1, true), taken];
  const asks = (lastLogIndex: number, term = 2): Said => ({
    ...{ from: 'n2', to: 'n3' },
    call: { type: 'RequestVote', term, lastLogIndex, lastLogTerm: 1 },
  });
  const restart = { node: 'n2', timeNs: 6 };

  test('is in its log when it asks for votes', () => {
    expect(rulesIn(conversation(...elected, asks(2)))).toEqual([]);
    expect(rulesIn(conversation(...elected, asks(1)))).toEqual(['truncates-conflicts-only']);
    expect(rulesIn(conversation(...elected, asks(1)), [restart])).toEqual(['log-remembered']);
  });

  test('may have been taken after it asked in that term, or been replaced by a later leader', () => {
    expect(rulesIn(conversation(...elected, asks(1, 1)))).not.toContain('truncates-conflicts-only');
    const replaced = append('n3', 'n2', 2, [0, 0], [2], 0);
    const said = conversation(...elected, replaced, asks(1, 3));
    expect(rulesIn(said)).not.toContain('truncates-conflicts-only');
  });

  test('is not replaced by a heartbeat, nor by itself', () => {
    const repeated = append('n3', 'n2', 2, [0, 0], [1], 0);
    for (const call of [append('n3', 'n2', 2, [0, 0], [], 0), repeated])
      expect(rulesIn(conversation(...elected, call, asks(1, 3)))).toContain('truncates-conflicts-only');
  });
});

test('no leader sends entries of a later term than its own', () => {
  const won = [vote('n1', 'n2', 1, true), vote('n1', 'n3', 1, true)];
  expect(rulesIn(conversation(...won, append('n1', 'n2', 1, [0, 0], [1, 2], 0)))).toEqual([
    'entries-keep-term',
  ]);
});
