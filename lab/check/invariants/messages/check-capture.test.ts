import { describe, expect, test } from '@jest/globals';
import type { Status } from '../../../formats/history/history.ts';
import type { MessageLine } from '../../../formats/history/messages.ts';
import type { RpcResponse, LogEntry } from '../../../formats/history/rpc.ts';
import {
  append,
  campaign,
  captureOf,
  first,
  ok,
  replicated,
  rulesIn,
  vote,
  type Rpc,
} from '../testdata/captures.ts';
import { checkCapture } from './check-capture.ts';

test('accepts an election followed by a commit on a majority', () => {
  const messages = captureOf(
    vote('n1', 'n2', 1, true),
    vote('n1', 'n3', 1, true),
    append('n1', 'n2', 1, [0, 0], [1], 0, { term: 1, success: true }),
    append('n1', 'n3', 1, [1, 1], [], 1, { term: 1, success: false }),
  );
  expect(rulesIn(messages)).toEqual([]);
});

test('forgets the term and votes of a node whose disk was wiped, and checks its later messages', () => {
  const before = [
    vote('n1', 'n2', 5, true),
    append('n1', 'n2', 5, [0, 0], [5], 0, { term: 5, success: true }),
  ];
  const after = [vote('n3', 'n2', 3, true), vote('n3', 'n2', 5, true)];
  const stopped = { node: 'n2', timeNs: 3.5, kind: 'down' as const };
  const wiped = [{ ...stopped, kind: 'wiped' as const }];
  expect(rulesIn(captureOf(...before, ...after), [stopped])).toContain('term-remembered');
  expect(rulesIn(captureOf(...before, ...after), wiped)).toEqual([]);
  expect(rulesIn(captureOf(...before, ...after, vote('n1', 'n2', 5, true)), wiped)).toEqual([
    'one-vote-a-term',
  ]);
  // The capture stores identical heartbeats only once, so a single request can have responses from both
  // before and after the wipe.
  const beats = captureOf(...before, append('n1', 'n2', 5, [0, 0], [], 0));
  const responded = [...beats, { time: 6, re: 2, answer: { term: 3, success: false } }];
  expect(rulesIn(responded, [{ ...stopped, timeNs: 5, kind: 'wiped' as const }])).toEqual([]);
});

test('treats the entries that candidates have before the first election as committed', () => {
  const won = vote('n1', 'n2', 2, true, 1);
  expect(rulesIn(captureOf(won, append('n1', 'n2', 2, [1, 1], [2], 1)))).toEqual([]);
  expect(rulesIn(captureOf(won, append('n1', 'n2', 2, [1, 1], [2], 2)))).toEqual(['committed-on-quorum']);
});

test('treats initial entries of term 0 as committed', () => {
  const call = { type: 'RequestVote', term: 1, lastLogIndex: 1, lastLogTerm: 0 } as const;
  const won = { from: 'n1', to: 'n2', call, answer: { term: 1, voteGranted: true } };
  const next = (commit: number) => append('n1', 'n2', 1, [1, 0], [1], commit);
  expect(rulesIn(captureOf(won, next(1)))).toEqual([]);
  expect(rulesIn(captureOf(won, next(2)))).toEqual(['committed-on-quorum']);
});

test('counts an acknowledgement of a repeated heartbeat', () => {
  const rpcs = captureOf(
    vote('n1', 'n2', 1, true),
    append('n1', 'n2', 1, [0, 0], [1, 1], 0),
    append('n1', 'n2', 1, [2, 1], [], 0, { term: 1, success: true, matchIndex: 1 }),
  );
  const again: MessageLine = { time: 10, re: 2, answer: { term: 1, success: true, matchIndex: 2 } };
  const commits = append('n1', 'n3', 1, [2, 1], [], 2).call;
  const commit: MessageLine = { time: 11, id: 9, from: 'n1', to: 'n3', call: commits };
  expect(rulesIn([...rpcs, again, commit])).toEqual([]);
  expect(rulesIn([...rpcs, commit])).toEqual(['committed-on-quorum']);
});

test('reports a second vote in a term, under a different rule after a restart', () => {
  const messages = captureOf(vote('n1', 'n2', 1, true), vote('n3', 'n2', 1, true));
  expect(rulesIn(messages)).toEqual(['one-vote-a-term']);
  expect(rulesIn(messages, [{ node: 'n2', timeNs: 2, kind: 'down' as const }])).toEqual(['votes-remembered']);
});

test('does not count a pre-vote as a vote', () => {
  const request = vote('n3', 'n2', 1, true);
  const pre = { ...request, call: { ...request.call, preVote: true } };
  expect(rulesIn(captureOf(vote('n1', 'n2', 1, true), pre))).toEqual([]);
});

test('counts a vote or an acknowledgement whose response has an earlier term than the request', () => {
  const early = { ...vote('n1', 'n2', 2, true), answer: { term: 1, voteGranted: true } };
  const later = { ...vote('n1', 'n2', 2, true), answer: { term: 3, voteGranted: true } };
  const sent = append('n1', 'n2', 2, [0, 0], [2], 0, { term: 1, success: true });
  expect(rulesIn(captureOf(early, sent))).toEqual([]);
  expect(rulesIn(captureOf(later, append('n1', 'n2', 2, [0, 0], [2], 0)))).toEqual(['elected-by-quorum']);
  const commit = append('n1', 'n2', 2, [1, 2], [], 1);
  expect(rulesIn(captureOf(early, sent, commit))).toEqual([]);
  const fromLater = { ...sent, answer: { term: 3, success: true } };
  expect(rulesIn(captureOf(early, fromLater, commit))).toEqual(['committed-on-quorum']);
});

test('a term that is unset or echoed in a response counts only if the node acted on the request', () => {
  const after = (rpc: Rpc) => rulesIn(captureOf(vote('n1', 'n2', 5, true), rpc)).includes('terms-grow');
  const stale = (answer: RpcResponse) => append('n3', 'n2', 3, [0, 0], [3], 0, answer);
  expect(after(stale({ term: 0, success: false }))).toBe(false);
  expect(after(stale({ term: 3, success: false }))).toBe(false);
  expect(after(stale({ term: 3, success: true, matchIndex: 0 }))).toBe(false);
  expect(after(stale({ term: 3, success: true }))).toBe(true);
  expect(after(stale({ term: 4, success: false }))).toBe(true);
});

test('success for a request without entries does not show that the follower has an entry', () => {
  const elected = [vote('n1', 'n3', 1, true), append('n1', 'n3', 1, [0, 0], [1], 0)];
  const rulesAfter = (rpc: Rpc) => rulesIn(captureOf(...elected, rpc, vote('n2', 'n3', 2, false)));
  const success = { term: 1, success: true };
  expect(rulesAfter(append('n1', 'n2', 1, [1, 1], [], 0, success))).toEqual([]);
  expect(rulesAfter(append('n1', 'n2', 1, [0, 0], [1], 0, success))).toEqual(['truncates-conflicts-only']);
});

test('a candidate may lose its own vote in a restart, unless it has led or responded in that term', () => {
  const campaign = vote('n1', 'n2', 1, true);
  const rulesAfter = (...before: readonly Rpc[]) => {
    const restart = { node: 'n1', timeNs: captureOf(...before).length, kind: 'down' as const };
    return rulesIn(captureOf(...before, vote('n3', 'n1', 1, true)), [restart]);
  };
  expect(rulesAfter(campaign)).toEqual([]);
  expect(rulesAfter(campaign, append('n1', 'n2', 1, [0, 0], [], 0))).toEqual(['votes-remembered']);
  expect(rulesAfter(campaign, vote('n3', 'n1', 1, false))).toEqual(['votes-remembered']);
});

test('a leader may commit an entry of an earlier term that every voter has', () => {
  const before = [
    vote('n1', 'n2', 1, true),
    append('n1', 'n2', 1, [0, 0], [1], 0),
    vote('n1', 'n2', 2, true),
  ];
  const copy = (to: string) => append('n1', to, 2, [0, 0], [1], 0, { term: 2, success: true });
  const commit = append('n1', 'n2', 2, [1, 1], [], 1);
  expect(rulesIn(captureOf(...before, copy('n2'), copy('n3'), commit))).toEqual([]);
  expect(rulesIn(captureOf(...before, copy('n2'), commit))).toEqual(['commits-own-term']);
});

test('reports a leader without the votes of a majority', () => {
  const messages = captureOf(append('n1', 'n2', 1, [0, 0], [], 0));
  expect(rulesIn(messages)).toEqual(['elected-by-quorum']);
});

test('reports a commit before a majority has the entry', () => {
  const led = [vote('n1', 'n2', 1, true)];
  const sent = append('n1', 'n2', 1, [0, 0], [1], 0, { term: 1, success: false });
  expect(rulesIn(captureOf(...led, sent, append('n1', 'n2', 1, [1, 1], [], 1)))).toEqual([
    'committed-on-quorum',
  ]);
});

test('reports a commit of an entry from an earlier term by counting replicas', () => {
  const messages = captureOf(
    vote('n1', 'n2', 2, true),
    append('n1', 'n2', 2, [0, 0], [1], 0, { term: 2, success: true }),
    append('n1', 'n2', 2, [1, 1], [], 1),
  );
  expect(rulesIn(messages)).toEqual(['commits-own-term']);
});

test('lets a new leader announce a commit of an earlier leader', () => {
  const messages = captureOf(
    vote('n1', 'n2', 1, true),
    append('n1', 'n2', 1, [0, 0], [1], 0, { term: 1, success: true }),
    vote('n2', 'n3', 2, true, 1),
    append('n2', 'n3', 2, [1, 1], [], 1),
  );
  expect(rulesIn(messages)).toEqual([]);
});

test('lets a leader use a new configuration before it sends it', () => {
  const alone = { term: 1, configuration: { voters: ['n1'], learners: ['n2', 'n3'] } };
  const messages = captureOf(
    vote('n1', 'n2', 1, true),
    append('n1', 'n2', 1, [0, 0], [1], 0),
    append('n1', 'n2', 1, [1, 1], [], 1),
    append('n1', 'n2', 1, [1, 1], [alone], 1),
  );
  expect(rulesIn(messages)).toEqual([]);
});

describe('after a gap in the capture', () => {
  const afterGap = (...rpcs: readonly Rpc[]) =>
    rulesIn([{ time: 0, unheard: 'the proxy was restarted' }, ...captureOf(...rpcs)]);

  test('tolerates missing votes, acknowledgements and truncations', () => {
    expect(afterGap(append('n1', 'n2', 1, [0, 0], [1], 1))).toEqual([]);
    const acknowledged = append('n1', 'n2', 1, [0, 0], [1, 1], 0, { term: 1, success: true });
    expect(afterGap(acknowledged, vote('n3', 'n2', 3, true, 1))).toEqual([]);
  });

  test.each<[string, Rpc[]]>([
    ['one-vote-a-term', [vote('n1', 'n2', 1, true), vote('n3', 'n2', 1, true)]],
    ['one-leader-a-term', [append('n1', 'n2', 1, [0, 0], [], 0), append('n3', 'n2', 1, [0, 0], [], 0)]],
    ['entries-keep-term', [append('n1', 'n2', 3, [0, 0], [5], 0)]],
    ['leader-completeness', [append('n1', 'n2', 1, [0, 0], [1], 1), append('n3', 'n2', 2, [0, 0], [2], 0)]],
  ])('still reports a violation of %s', (rule, rpcs) => {
    expect(afterGap(...rpcs)).toEqual([rule]);
  });
});

test('reports a vote for a candidate that is missing entries which the voter has acknowledged', () => {
  const acknowledged = append('n1', 'n2', 1, [0, 0], [1], 0, { term: 1, success: true });
  const messages = captureOf(vote('n1', 'n2', 1, true), acknowledged, vote('n3', 'n2', 2, true));
  expect(rulesIn(messages)).toEqual(['votes-for-newer-logs']);
});

test('allows that vote if a later leader may have overwritten the voter’s entries', () => {
  const five = { voters: ['n1', 'n2', 'n3', 'n4', 'n5'], outgoing: [] };
  const messages = captureOf(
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

test('reports a later leader that is missing a committed entry', () => {
  const messages = captureOf(
    vote('n1', 'n2', 1, true),
    append('n1', 'n2', 1, [0, 0], [1], 0, { term: 1, success: true }),
    append('n1', 'n2', 1, [1, 1], [], 1),
    vote('n3', 'n1', 2, true),
    append('n3', 'n1', 2, [0, 0], [2], 0),
  );
  expect(rulesIn(messages)).toEqual(['votes-for-newer-logs', 'leader-completeness']);
});

test('ignores a late acknowledgement to an earlier leader', () => {
  const late = append('n1', 'n2', 1, [0, 0], [1], 0).call;
  const messages: readonly MessageLine[] = [
    ...captureOf(vote('n1', 'n2', 1, true), vote('n3', 'n1', 2, true)),
    { time: 10, id: 10, from: 'n1', to: 'n2', call: late },
    { time: 11, id: 11, from: 'n3', to: 'n2', call: append('n3', 'n2', 2, [0, 0], [2], 0).call },
    { time: 12, re: 10, answer: { term: 1, success: true } },
    ...captureOf(vote('n3', 'n2', 3, true)).map((line) => ({ ...line, time: 13 })),
  ];
  expect(rulesIn(messages)).toEqual([]);
});

describe('a candidate in a joint configuration', () => {
  const joint = { voters: ['n1', 'n4', 'n5'], learners: [], joint: { outgoing: ['n1', 'n2', 'n3'] } };
  const request = (to: string): Rpc => {
    const call = { type: 'RequestVote', term: 2, lastLogIndex: 2, lastLogTerm: 1 } as const;
    return { from: 'n3', to, call, answer: { term: 2, voteGranted: true } };
  };
  const rpcs = (...voters: string[]) =>
    captureOf(
      vote('n1', 'n2', 1, true),
      append('n1', 'n3', 1, [0, 0], [1, { term: 1, configuration: joint }], 0),
      ...voters.map(request),
      append('n3', 'n1', 2, [2, 1], [], 0),
    );
  const reported = { node: 'n3', timeNs: 2, kind: 'configuration' as const, configIndex: 2 };

  test('needs a majority of both the old and the new voters', () => {
    expect(rulesIn(rpcs('n2'), [reported])).toEqual(['elected-by-quorum']);
    expect(rulesIn(rpcs('n2', 'n1', 'n4'), [reported])).toEqual([]);
  });

  test('may use the previous configuration if it never reported the joint one, or has restarted since', () => {
    expect(rulesIn(rpcs('n2'))).toEqual([]);
    expect(rulesIn(rpcs('n2'), [reported, { node: 'n3', timeNs: 2, kind: 'down' as const }])).toEqual([]);
  });
});

test('keeps a configuration usable when an older snapshot repeats it with a lower index', () => {
  const configuration = { ...first, learners: [] };
  const call = { type: 'InstallSnapshot', term: 2, lastIncludedIndex: 1, lastIncludedTerm: 1 } as const;
  const older = { ...call, offset: 0, data: '', done: true, configuration: { ...configuration, index: 0 } };
  const messages = captureOf(
    vote('n1', 'n2', 1, true),
    append('n1', 'n3', 1, [0, 0], [1, { term: 1, configuration }], 0),
    vote('n3', 'n1', 2, true),
    { from: 'n3', to: 'n2', call: older },
    append('n3', 'n2', 2, [2, 1], [], 0),
  );
  expect(
    rulesIn(messages, [{ node: 'n3', timeNs: 2, kind: 'configuration' as const, configIndex: 2 }]),
  ).toEqual([]);
});

test('lets a single voter commit each change by itself, before any other node has it', () => {
  const alone = { voters: ['n1'], outgoing: [] };
  const adding = (learner: string) => ({ term: 1, configuration: { voters: ['n1'], learners: [learner] } });
  const messages = captureOf(append('n1', 'n2', 1, [0, 0], [1, adding('n2'), adding('n3')], 0));
  expect(rulesIn(messages, [], alone)).toEqual([]);
});

describe('an entry that a node has acknowledged', () => {
  const stored = append('n1', 'n2', 1, [0, 0], [1, 1], 0, { term: 1, success: true });
  const elected = [vote('n1', 'n2', 1, true), vote('n1', 'n3', 1, true), stored];
  const requestsVote = (lastLogIndex: number, term = 2): Rpc => ({
    from: 'n2',
    to: 'n3',
    call: { type: 'RequestVote', term, lastLogIndex, lastLogTerm: 1 },
  });
  const restart = { node: 'n2', timeNs: 6, kind: 'down' as const };

  test('must be in its log when it requests votes', () => {
    expect(rulesIn(captureOf(...elected, requestsVote(2)))).toEqual([]);
    expect(rulesIn(captureOf(...elected, requestsVote(1)))).toEqual(['truncates-conflicts-only']);
    expect(rulesIn(captureOf(...elected, requestsVote(1)), [restart])).toEqual(['log-remembered']);
  });

  test('may be missing from a vote request of the same term, or if a later leader overwrote it', () => {
    expect(rulesIn(captureOf(...elected, requestsVote(1, 1)))).not.toContain('truncates-conflicts-only');
    const replaced = append('n3', 'n2', 2, [0, 0], [2], 0);
    const rpcs = captureOf(...elected, replaced, requestsVote(1, 3));
    expect(rulesIn(rpcs)).not.toContain('truncates-conflicts-only');
  });

  test('is not overwritten by a heartbeat or by the same entry', () => {
    const repeated = append('n3', 'n2', 2, [0, 0], [1], 0);
    for (const call of [append('n3', 'n2', 2, [0, 0], [], 0), repeated])
      expect(rulesIn(captureOf(...elected, call, requestsVote(1, 3)))).toContain('truncates-conflicts-only');
  });
});

test('reports a leader that sends an entry of a later term than its own', () => {
  const won = [vote('n1', 'n2', 1, true), vote('n1', 'n3', 1, true)];
  expect(rulesIn(captureOf(...won, append('n1', 'n2', 1, [0, 0], [1, 2], 0)))).toEqual(['entries-keep-term']);
});

describe('after n1 has replicated an entry to n2', () => {
  const n2Leads = vote('n2', 'n3', 2, true, 1);
  const config = (term: number, ...voters: string[]): LogEntry => ({
    term,
    configuration: { voters, learners: [] },
  });
  const [four, five] = [
    [...first.voters, 'n4'],
    [...first.voters, 'n4', 'n5'],
  ];
  const withCommand = (command: string) => append('n1', 'n2', 1, [1, 1], [{ term: 1, command }], 0);

  test.each<[string, string[], Rpc[]]>([
    [
      'a candidate accepts entries of its former leader',
      ['earlier-terms-ignored'],
      [campaign('n2', 2, 1, 1), append('n1', 'n2', 1, [1, 1], [1], 0, ok(2))],
    ],
    [
      'a candidate’s earlier acknowledgement is paired with a repeated request',
      [],
      [campaign('n2', 2, 1, 1), append('n1', 'n2', 1, [0, 0], [1], 0, ok(1))],
    ],
    ['a candidate votes in an earlier term', ['earlier-terms-ignored'], [campaign('n3', 5, 0, 0), n2Leads]],
    [
      'a follower accepts entries after a gap',
      ['agrees-before-appending'],
      [append('n1', 'n3', 1, [1, 1], [1], 0, ok(1))],
    ],
    [
      'a follower rejects a gap with a lower match index',
      [],
      [append('n1', 'n3', 1, [1, 1], [1], 0, ok(1, 0))],
    ],
    [
      'a follower acknowledges more than was sent',
      ['acknowledges-the-leaders'],
      [append('n1', 'n3', 1, [0, 0], [1], 0, ok(1, 2))],
    ],
    ['a candidate claims an entry that it never received', ['tells-its-log'], [campaign('n2', 2, 2, 1)]],
    ['a former leader claims entries that it never sent', [], [campaign('n1', 2, 9, 1)]],
    [
      'a leader sends an entry that it never received',
      ['log-matching'],
      [n2Leads, append('n2', 'n3', 2, [1, 1], [1], 0)],
    ],
    [
      'a leader gives an entry its own term',
      ['entries-keep-term'],
      [n2Leads, append('n2', 'n3', 2, [0, 0], [2], 0)],
    ],
    ['a leader changes a command', ['log-matching'], ['{"a":1}', '{"a":2}'].map(withCommand)],
    [
      'a command’s fields change their order',
      [],
      ['{"a":1,"b":2}', '{"b":2,"a":1}', '{"b":2,'].map(withCommand),
    ],
    [
      'a leader adds two voters at once',
      ['quorums-intersect'],
      [append('n1', 'n2', 1, [1, 1], [config(1, ...five)], 0)],
    ],
    [
      'a leader starts two changes',
      ['one-change-at-a-time'],
      [append('n1', 'n2', 1, [1, 1], [config(1, ...four), config(1, ...five)], 0)],
    ],
    [
      'a new leader changes the voters on top of a committed log',
      [],
      [n2Leads, append('n2', 'n3', 2, [1, 1], [config(2, ...four)], 0)],
    ],
  ])('%s: %j', (_, rules, rpcs) => {
    expect(rulesIn(captureOf(...replicated, ...rpcs))).toEqual(rules);
  });

  test('n1 must keep the entry in a restart only if its commit relied on that copy', () => {
    const rulesAfter = (...rpcs: readonly Rpc[]) => {
      const messages = captureOf(...replicated, ...rpcs, campaign('n1', 2, 0, 0));
      return rulesIn(messages, [{ kind: 'down', node: 'n1', timeNs: messages.length - 1 }]);
    };
    const commit = append('n1', 'n2', 1, [1, 1], [], 1);
    expect(rulesAfter()).toEqual([]);
    expect(rulesAfter(commit)).toEqual(['log-remembered']);
    expect(rulesAfter(append('n1', 'n3', 1, [0, 0], [1], 0, ok(1)), commit)).toEqual([]);
  });

  test.each<[string, Partial<Status>, string[]]>([
    ['n2', { commitIndex: 1, appliedIndex: 1 }, []],
    ['n2', { commitIndex: 2 }, ['follower-commit']],
    ['n1', { role: 'leader', commitIndex: 2 }, ['committed-on-quorum']],
    ['n3', { commitIndex: 1 }, []],
    ['n3', { commitIndex: 1, appliedIndex: 1 }, ['follower-commit']],
    ['n2', { term: 0 }, ['term-remembered']],
    ['n3', { term: 0, lastLogIndex: 0 }, []],
    ['n2', { lastLogIndex: 0 }, ['log-remembered']],
  ])('%s restarts and reports %j: %j', (node, fields, rules) => {
    const status: Status = { id: node, role: 'follower', term: 1, leader: null, features: [], ...fields };
    const commit = append('n1', 'n2', 1, [1, 1], [], 1);
    const kinds = ['down', 'status-requested', 'status-received'] as const;
    const events = kinds.map((kind) => ({ kind, node, status, timeNs: 5 }));
    expect(rulesIn(captureOf(...replicated, commit, commit), events)).toEqual(rules);
  });

  test('a held request is stale only if it is known to have arrived after the new term began', () => {
    const sent = captureOf(...replicated, append('n1', 'n2', 1, [1, 1], [1], 0), campaign('n2', 2, 1, 1));
    const accepted = { time: 9, re: 2, answer: ok(2) };
    const held = sent.flatMap((line) =>
      'call' in line && line.id !== 2 ? [line, { time: line.time, delivered: line.id }] : line,
    );
    const delivery = { time: 8, delivered: 2 };
    expect(rulesIn([...sent, accepted])).toEqual([]);
    expect(rulesIn([...held, delivery, accepted])).toEqual(['earlier-terms-ignored']);
    expect(rulesIn([...held.toSpliced(-2, 0, delivery), delivery, accepted])).toEqual([]);
  });

  test('a leader may overwrite the entry although a later leader’s heartbeat is on its way', () => {
    const rpcs = [
      append('n1', 'n2', 3, [0, 0], [], 0),
      append('n3', 'n2', 2, [1, 2], [], 0),
      campaign('n2', 4, 0, 0),
    ];
    expect(rulesIn(captureOf(...replicated, ...rpcs))).not.toContain('truncates-conflicts-only');
  });
});

test.each([
  ['the other candidate wins', [append('n1', 'n3', 1, [0, 0], [], 0)], 'harmless'],
  ['it wins itself', [vote('n2', 'n3', 1, true), append('n2', 'n3', 1, [0, 0], [], 0)], undefined],
  ['the winner is unknown', [], undefined],
])(
  'a vote request after a vote for another node has a lower severity only if it loses: %s',
  (_, rest, severity) => {
    const messages = captureOf(vote('n1', 'n2', 1, true), vote('n2', 'n1', 1, false), ...rest);
    const [violation] = checkCapture(messages, first, []).violations;
    expect(violation?.rule).toBe('one-vote-a-term');
    expect(violation?.impact?.severity).toBe(severity);
  },
);
