/** TinyKV with each quirk. */
import { describe, expect } from '@jest/globals';
import { runConformanceTests } from '../../lab/jest/index.ts';
import { testWithGo, changed } from '../__tests__/testing/tinykv-tests.ts';

/**
 * Unusual but legal behaviours that the lab must not report as bugs. Each entry has a name, a text in
 * raft.go, and the replacement for that text. The last field selects the test cases to run, by name or by
 * section of the Raft paper.
 */
const quirks = [
  ['a response with a higher term does not set Reject', ', Reject: isOld}', '}', '5.1'],
  [
    'an append that begins below the commit index gets that index as its response',
    '\t\t// Entries in the snapshot are',
    '\t\tif m.Index < r.RaftLog.committed {\n\t\t\tresponse.Index = r.RaftLog.committed\n\t\t\treturn\n\t\t}\n\t\t// Entries in the snapshot are',
    'deposed-leader-appends-nothing',
  ],
  [
    'an earlier leader gets an empty response',
    'r.send(response)',
    'r.send(response)\n\t\tif own := &r.msgs[len(r.msgs)-1]; isOld {\n\t\t\town.Term, own.Reject = m.Term, false\n\t\t}',
    'old-leader-refused',
  ],
  ['entries are sent twice', 'append(message.Entries, &own)', 'append(message.Entries, &own, &own)', '5.3'],
  [
    'a snapshot gets no response',
    'r.send(response)',
    'if m.MsgType != pb.MessageType_MsgSnapshot {\n\t\t\tr.send(response)\n\t\t}',
    '7',
  ],
  [
    'a heartbeat response has the last index of the follower, and is ignored if that is outdated',
    'isOld := m.Term < r.Term',
    `isOld := m.Term < r.Term
    if m.MsgType == pb.MessageType_MsgHeartbeat {
      defer func() { r.msgs[len(r.msgs)-1].Index = r.RaftLog.LastIndex() }()
    } else if m.MsgType == pb.MessageType_MsgHeartbeatResponse && m.Term == r.Term && m.Index < r.Prs[m.From].Match {
      return nil
    }`,
    'lost-entries-sent-again',
  ],
  [
    'the leader relies on the store to keep the last applied entry',
    'r.elapsed++',
    `r.elapsed++
    if first, _ := r.RaftLog.storage.FirstIndex(); r.State == StateLeader && first > r.RaftLog.LastIndex() {
      panic("the whole log is compacted")
    }`,
    'lagging-follower-brought-back',
  ],
] as const;

describe.each(quirks)('%s', (name, from, to, only) => {
  testWithGo('and the conformance tests pass', async () => {
    expect(
      await runConformanceTests({ course: await changed(name, from, to), only }),
    ).toPassConformanceTests();
  });
});
