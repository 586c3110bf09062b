/** Messages that look wrong but that a correct Raft can send, each next to similar ones that it cannot. */
import { describe, expect, test } from '@jest/globals';
import { messages } from '../../properties/messages.ts';
import { RunBuilder } from '../../testdata/run-builder.ts';
import {
  append,
  campaign,
  captureOf,
  ok,
  replicated,
  rulesIn,
  vote,
  type Rpc,
} from '../testdata/captures.ts';
import type { NodeEvent } from './check-capture.ts';

const granted = (rpc: Rpc, to: string): Rpc => ({
  ...rpc,
  to,
  answer: { term: rpc.call.term, voteGranted: true },
});

describe('a prevLogTerm that differs from the leader’s entry', () => {
  const elected = [...replicated, vote('n2', 'n3', 2, true, 1), append('n2', 'n1', 2, [1, 1], [2], 0, ok(2))];
  const commit = append('n1', 'n2', 1, [1, 1], [], 1);

  test.each<[string, string[], Rpc[]]>([
    ['in a heartbeat', [], [commit, append('n2', 'n3', 2, [1, 2], [], 2)]],
    ['before entries', [], [commit, append('n2', 'n3', 2, [1, 2], [2], 2)]],
    [
      'ignored by a follower that has committed the entry',
      [],
      [append('n2', 'n1', 2, [1, 2], [2], 2, ok(2))],
    ],
    [
      'ignored by a follower without the entry',
      ['agrees-before-appending'],
      [append('n2', 'n3', 2, [1, 2], [2], 2, ok(2))],
    ],
    [
      'before the next leader sends the real entry',
      [],
      [
        append('n2', 'n3', 2, [1, 2], [], 2),
        vote('n1', 'n3', 3, true, 2),
        append('n1', 'n3', 3, [0, 0], [1, 2], 2),
      ],
    ],
  ])('%s: %j', (_, rules, rpcs) => {
    expect(rulesIn(captureOf(...elected, ...rpcs))).toEqual(rules);
  });
});

describe('a configuration that is never sent', () => {
  const voters = ['n1', 'n2', 'n3', 'n4'];
  const four = { voters, outgoing: [] };
  const three = voters.slice(0, 3);
  const onTwo = [vote('n1', 'n3', 1, true), ...replicated];
  const commit = append('n1', 'n2', 1, [1, 1], [], 1);

  test.each([
    ['pass', three, 5],
    ['fail', three, 7],
    ['fail', ['n1', 'n3', 'n4'], 5],
    ['fail', ['n1', 'n2'], 5],
  ])('a commit on two of four voters at 6 ms is a %s if %j are requested at %i ms', (verdict, to, ms) => {
    const run = new RunBuilder({ nodes: voters })
      .status(1, 'n1', { features: ['rpc'] })
      .change(ms + 0.5, 20, { from: voters, to, outcome: 'info' });
    const lines = captureOf(...onTwo, commit).map((line) => ({ ...line, time: line.time * 1e6 }));
    expect(messages({ ...run.build(), messages: lines })).toMatchObject({ verdict });
  });

  const removal: NodeEvent = { kind: 'change-requested', node: 'n1', timeNs: 6, from: voters, to: three };

  test('justifies a commit that only a status shows', () => {
    const status = { id: 'n1', role: 'leader' as const, term: 1, leader: 'n1', features: [], commitIndex: 1 };
    const reported: NodeEvent = { kind: 'status-received', node: 'n1', timeNs: 6, status };
    const lines = captureOf(...onTwo, campaign('n4', 2, 0, 0));
    expect(rulesIn(lines, [removal, reported], four)).toEqual([]);
    expect(rulesIn(lines, [reported], four)).toEqual(['committed-on-quorum']);
  });

  test.each([
    ['n1', 2, []],
    ['n2', 1, ['elected-by-quorum']],
  ])('can elect only the leader that appended it: %s', (node, lastIndex, rules) => {
    const election = [granted(campaign(node, 2, lastIndex, 1), 'n3'), append(node, 'n3', 2, [0, 0], [], 0)];
    expect(rulesIn(captureOf(...onTwo, ...election), [removal], four)).toEqual(rules);
  });

  test('can end a joint configuration, once that is committed', () => {
    const configuration = { voters: ['n1', 'n4', 'n5'], learners: [], joint: { outgoing: three } };
    const joint = { term: 1, configuration };
    const onNew = append('n1', 'n4', 1, [0, 0], [1, joint, 1], 1, ok(1));
    const onOld = append('n1', 'n2', 1, [1, 1], [joint], 1, ok(1));
    const commitAll = append('n1', 'n4', 1, [3, 1], [], 3);
    expect(rulesIn(captureOf(...replicated, onNew, onOld, commitAll))).toEqual([]);
    expect(rulesIn(captureOf(...replicated, onNew, commitAll))).toEqual(['committed-on-quorum']);
  });
});

describe('late and repeated messages', () => {
  test('a voter may repeat its vote for the loser after it has received the winner’s entries', () => {
    const five = { voters: ['n1', 'n2', 'n3', 'n4', 'n5'], outgoing: [] };
    const won = [
      vote('n1', 'n4', 1, true),
      vote('n1', 'n5', 1, true),
      append('n1', 'n2', 1, [0, 0], [1], 0, ok(1)),
    ];
    const forLoser = vote('n3', 'n2', 1, true);
    expect(rulesIn(captureOf(forLoser, ...won, forLoser), [], five)).toEqual([]);
    expect(rulesIn(captureOf(...won, forLoser), [], five)).toEqual(['votes-for-newer-logs']);
  });

  test('a loser’s vote request may leave after it has granted the winner’s', () => {
    const late = [vote('n1', 'n3', 1, true), vote('n3', 'n2', 1, false)];
    const heartbeat = append('n1', 'n3', 1, [0, 0], [], 0, ok(1));
    expect(rulesIn(captureOf(...replicated, heartbeat, ...late))).toEqual([]);
    expect(rulesIn(captureOf(...replicated, ...late))).toEqual(['one-vote-a-term']);
  });

  test('an acknowledgement from an earlier term may be paired with a retry', () => {
    const deposed = [...replicated, vote('n3', 'n2', 2, false)];
    expect(rulesIn(captureOf(...deposed, append('n1', 'n2', 1, [0, 0], [1], 0, ok(1))))).toEqual([]);
    expect(rulesIn(captureOf(...deposed, append('n1', 'n2', 1, [1, 1], [1], 0, ok(1))))).toEqual([
      'terms-grow',
    ]);
  });
});
