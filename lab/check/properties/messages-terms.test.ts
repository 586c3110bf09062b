/** Checks messages of hashicorp/raft whose responses do not state the responder's term. */
import { expect, test } from '@jest/globals';
import { hashicorpRaft } from '../../adapters/protocols/hashicorp-raft/hashicorp-raft.ts';
import { pack, type PackedFields } from '../../adapters/protocols/hashicorp-raft/msgpack.ts';
import { compactResponse, type MessageLine } from '../../formats/history/messages.ts';
import type { Call } from '../../formats/history/rpc.ts';
import { checkCapture, type NodeEvent } from '../invariants/messages/check-capture.ts';

const log = { lastLogIndex: 0, lastLogTerm: 0 };
const preVote = (term: number): Call => ({ type: 'RequestVote', term, ...log, preVote: true });
const vote = (term: number): Call => ({ type: 'RequestVote', term, ...log });

/** Returns the rules that n1 violates if it responds to these RPCs from n2 with these fields. */
function violatedRules(
  exchanges: readonly (readonly [Call, PackedFields])[],
  events: readonly NodeEvent[] = [],
) {
  const ends = { from: 'n2', to: 'n1' };
  const codec = hashicorpRaft(new Map(), { library: 'hashicorp-raft' }).open(ends);
  const lines = exchanges.flatMap(([call, fields], id): MessageLine[] => {
    codec.writeCall(id, call, false);
    const responses = codec.readResponses(Buffer.concat([pack(Buffer.of()), pack(fields)]));
    return [
      { time: 10 * id, id, ...ends, call },
      ...responses.map(({ response }) => ({ time: 10 * id + 1, re: id, answer: compactResponse(response) })),
    ];
  });
  return checkCapture(lines, { voters: ['n1', 'n2', 'n3'], outgoing: [] }, events).violations.map(
    ({ rule }) => rule,
  );
}

test('a node may refuse a pre-vote in its own term, and grant the next one', () => {
  expect(
    violatedRules([
      [preVote(2), { Term: 5, Granted: false }],
      [preVote(5), { Term: 6, Granted: true }],
    ]),
  ).toEqual([]);
});

test('a node whose disk was wiped is not held to the term that it had before', () => {
  const wipe = { node: 'n1', timeNs: 5, kind: 'wiped' as const };
  const exchanges = [
    [vote(5), { Term: 5, Granted: false }],
    [preVote(3), { Term: 4, Granted: true }],
    [vote(1), { Term: 1, Granted: false }],
  ] as const;
  expect(violatedRules(exchanges, [wipe])).toEqual([]);
});

test('a refused pre-vote that states an earlier term shows that the term has decreased', () => {
  const exchanges = [
    [vote(5), { Term: 5, Granted: false }],
    [preVote(7), { Term: 3, Granted: false }],
  ] as const;
  expect(violatedRules(exchanges)).toEqual(['terms-grow']);
});
