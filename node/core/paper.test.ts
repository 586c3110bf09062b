/**
 * One short test for each guarantee of the Raft paper and thesis, ordered by section. Longer scenarios are in
 * `testdata/`, and `golden.test.ts` runs them. `rules.test.ts` shows what happens when a rule is violated.
 * `docs/learn/reference-node.md` maps each section to its code and tests.
 */
import { describe, expect, test } from '@jest/globals';
import { ScriptedCluster } from '../testing/script.ts';

/** Runs the commands and returns the output of the last one. */
function last(...lines: readonly string[]): string {
  const cluster = new ScriptedCluster();
  return lines.map((line) => cluster.run(line).join('\n')).at(-1) ?? '';
}

/** Runs the commands and returns their combined output. */
function all(...lines: readonly string[]): string {
  const cluster = new ScriptedCluster();
  return lines.flatMap((line) => cluster.run(line)).join('\n');
}

const three = ['cluster n1 n2 n3', 'elect n1'];
const status = (id: string, output: string): string =>
  output.split('\n').find((line) => line.startsWith(`${id} `)) ?? '';

describe('Raft §5.1: terms', () => {
  test('a stale leader learns of the newer term and steps down', () => {
    const output = all(...three, 'cut n1 n2,n3', 'elect n2', 'heal', 'tick n1 2', 'settle', 'status');
    expect(output).toContain('n2 > n1 stale term 2');
    expect(output).toContain('n1 follower term 2');
  });
});

describe('Raft §5.2: leader election', () => {
  test('a candidate with a majority becomes leader, and the other nodes follow it', () => {
    const output = last(...three, 'status');
    expect(output).toContain('n1 leader term 1');
    expect(output.match(/follower term 1 leader n1/g)).toHaveLength(2);
  });

  test('a candidate reverts to follower on a message from the leader of its term', () => {
    const before = ['cluster n1 n2 n3', 'cut n1 n2', 'tick n1 20', 'tick n2 20', 'deliver n1>n3 n2>n3'];
    const both = [...before, 'deliver n3>n1 n3>n2', 'deliver n1>n3', 'deliver n3>n1'];
    expect(status('n2', last(...both, 'status'))).toContain('candidate term 1');
    const output = last(...both, 'heal', 'lose n2>n3', 'tick n1 2', 'deliver n1>n2', 'status');
    expect(status('n2', output)).toContain('follower term 1 leader n1');
  });

  test('a vote survives a heartbeat and a crash, so a term has at most one leader', () => {
    const both = ['cluster n1 n2 n3', 'cut n1 n2', 'tick n1 20', 'tick n2 20', 'deliver n1>n3 n2>n3'];
    const voted = [
      'deliver n3>n1',
      'deliver n1>n3',
      'deliver n3>n1',
      'lose n1>n3',
      'tick n1 2',
      'deliver n1>n3',
    ];
    const requested = ['crash n3', 'restart n3', 'deliver n3>n2', 'deliver n2>n3', 'deliver n3>n2', 'status'];
    const output = last(...both, ...voted, ...requested);
    expect(status('n1', output)).toContain('leader term 1');
    expect(status('n2', output)).toContain('candidate term 1');
  });

  test('a node without a majority is not elected and does not increase its term', () => {
    const output = last('cluster n1 n2 n3', 'cut n1 n2,n3', 'tick n1 400', 'status');
    expect(status('n1', output)).toContain('candidate term 0');
  });
});

describe('Raft §5.3: log replication (figure 7: testdata/figure-7.txt)', () => {
  test('an entry is applied once a majority has it, without waiting for the minority', () => {
    const output = all(...three, 'cut n1 n3', 'propose n1 x', 'settle');
    expect(output).toContain('n1 applies [2@1 x]');
    expect(output).not.toContain('n3 applies [2@1 x]');
  });

  test('the consistency check finds the common prefix, and conflicting entries are replaced', () => {
    const output = last(
      ...three,
      'cut n1 n2,n3',
      'propose n1 lost',
      'elect n2',
      'propose n2 kept',
      'settle',
      'heal',
      'tick n2 2',
      'settle',
      'log',
    );
    expect(output).toContain('n1 on disk: 1@1 no-op, 2@2 no-op, 3@2 kept');
  });
});

describe('Raft §5.4.1: election restriction', () => {
  test('a node that is missing a committed entry is not elected', () => {
    const output = all(
      ...three,
      'cut n3 n1,n2',
      'propose n1 x',
      'settle',
      'crash n1',
      'heal',
      'elect n3',
      'status',
    );
    expect(output).toContain('n2 > n3 pre-vote term 1 refused');
    expect(output).not.toContain('n3 leader');
  });
});

describe('Raft §5.4.2: entries of earlier terms (figure 8: testdata/figure-8.txt)', () => {
  test('are committed only together with an entry of the leader’s own term', () => {
    const output = all(
      ...three,
      'cut n1 n2,n3',
      'propose n1 x',
      'crash n1',
      'restart n1',
      'heal',
      'elect n1',
    );
    expect(output).toContain('n1 applies [2@1 x, 3@2 no-op]');
    expect(output).not.toContain('n1 applies [2@1 x]\n');
  });
});

describe('Raft §5.5: crashes', () => {
  test('a restarted node catches up', () => {
    const output = last(
      ...three,
      'crash n3',
      'propose n1 x',
      'settle',
      'restart n3',
      'settle',
      'tick n1 2',
      'settle',
      'log',
    );
    expect(output).toContain('n3 on disk: 1@1 no-op, 2@1 x');
  });
});

describe('Raft §6: membership (testdata/membership-joint.txt, membership-joint-crash.txt)', () => {
  const joined = [...three, 'add n4', 'add n5', 'change n1 voters n1 n2 n3 learners n4 n5', 'settle'];

  test('a change of several voters uses a joint configuration, which needs both majorities', () => {
    const change = [...joined, 'change n1 voters n1 n4 n5'];
    expect(all(...change, 'settle')).toContain('n1 applies [4@1 voters(n1 n4 n5) removed(n2 n3)]');
    expect(all(...joined, 'cut n1 n2,n3', 'change n1 voters n1 n4 n5', 'settle')).not.toContain(
      'n1 applies [3@1',
    );
    expect(all(...joined, 'cut n1 n4,n5', 'change n1 voters n1 n4 n5', 'settle')).not.toContain(
      'n1 change 2',
    );
  });

  test('a new quorum applies immediately to later entries', () => {
    const removed = ['cluster n1 n2', 'elect n1', 'change n1 voters n1', 'deliver n1>n2', 'cut n1 n2'];
    // After the removal of n2 is committed, n1 alone commits the next entry.
    const output = last(...removed, 'propose n1 x', 'deliver n2>n1', 'status');
    expect(status('n1', output)).toContain('commit 3');
  });

  test('a removed leader steps down once its removal is committed', () => {
    const output = last(...three, 'change n1 voters n2 n3', 'settle', 'status');
    expect(status('n1', output)).toContain('idle');
    expect(output).toMatch(/n[23] leader/);
  });

  test('a node that is unaware of its removal does not disrupt the leader', () => {
    const removed = [
      ...three,
      'cut n3 n1,n2',
      'change n1 voters n1 n2',
      'settle',
      'heal',
      'tick n3 60',
      'settle',
    ];
    const output = last(...removed, 'status');
    expect(output).toContain('n1 leader term 1');
  });
});

describe('Raft §7: snapshots (testdata/snapshot.txt)', () => {
  test('a follower whose next entry is compacted restores the leader’s snapshot', () => {
    const behind = [...three, 'cut n3 n1,n2', 'propose n1 x', 'settle', 'snapshot n1', 'heal'];
    expect(last(...behind, 'tick n1 2', 'settle')).toContain('n3 restores snapshot 2@1');
  });

  test('a configuration has the same index on every node, also after a snapshot install or a restart', () => {
    const changed = [...three, 'add n4', 'cut n3 n1,n2', 'change n1 voters n1 n2 n3 learners n4', 'settle'];
    const behind = [...changed, 'propose n1 x', 'settle', 'snapshot n1', 'heal', 'tick n1 2', 'settle'];
    const configIndexes = (output: string): string[] =>
      ['n1', 'n2', 'n3'].map((id) => /^n\d \d+/.exec(status(id, output))?.[0] ?? '');
    expect(all(...behind)).toContain('n3 restores snapshot 3@1');
    expect(configIndexes(last(...behind, 'members'))).toEqual(['n1 2', 'n2 2', 'n3 2']);
    const restarted = [...behind, 'crash n3', 'restart n3', 'tick n1 2', 'settle', 'members'];
    expect(configIndexes(last(...restarted))).toEqual(['n1 2', 'n2 2', 'n3 2']);
  });
});

describe('Raft §8: clients (testdata/reads.txt, reads-need-own-term.txt)', () => {
  test('a new leader serves no read until it has committed its no-op entry', () => {
    const voted = ['deliver n2>n3', 'deliver n3>n2', 'deliver n2>n3', 'deliver n3>n2'];
    const elected = [...three, 'crash n1', 'campaign n2', ...voted, 'lose n2>n3'];
    expect(status('n2', last(...elected, 'status'))).toContain('leader term 2');
    // n3 confirms n2's leadership, but does not have the no-op entry yet.
    const confirmed = [...elected, 'read n2', 'tick n2 2', 'deliver n2>n3', 'deliver n3>n2'];
    expect(all(...confirmed)).toContain('n3 > n2 heartbeat-ack term 2 round 1');
    expect(all(...confirmed)).not.toContain('n2 serves read 1');
    expect(all(...confirmed, 'settle', 'tick n2 2', 'settle')).toContain('n2 serves read 1');
  });
});

describe('thesis §3.10: leadership transfer (testdata/transfer.txt)', () => {
  test('the target takes over without a timeout, but only once it has the whole log', () => {
    expect(last(...three, 'transfer n1 n2', 'settle', 'status')).toContain('n2 leader term 2');
    expect(
      last(...three, 'cut n1 n2', 'propose n1 x', 'settle', 'transfer n1 n2', 'settle', 'status'),
    ).toContain('n1 leader term 1');
  });
});

describe('thesis §4.1: one change at a time (testdata/membership-2015.txt, membership-single.txt)', () => {
  test('a second change is refused while the first is in progress', () => {
    const output = all(...three, 'cut n1 n2,n3', 'change n1 voters n1 n2', 'change n1 voters n1 n3');
    expect(output).toContain('n1 change 2: in-progress');
  });
});

describe('thesis §4.2.1: catching up (testdata/membership-no-catch-up.txt)', () => {
  test('a new voter joins as a learner until it has caught up', () => {
    const joining = [...three, 'add n4', 'cut n4 n1,n2,n3', 'change n1 voters n1 n2 n3 n4', 'settle'];
    expect(last(...joining, 'members')).toContain('n1 2: voters(n1 n2 n3) learners(n4)');
    const caughtUp = [...joining, 'heal', 'tick n1 2', 'settle'];
    expect(last(...caughtUp, 'members')).toContain('n4 3: voters(n1 n2 n3 n4)');
  });
});

describe('thesis §4.1: a node that is unaware of its promotion to voter', () => {
  test('still grants its vote', () => {
    // n4 has been made a voter, but has not received that configuration entry. No candidate can win without
    // n4's vote.
    const promoted = [
      ...three,
      'add n4',
      'change n1 voters n1 n2 n3 learners n4',
      'settle',
      'change n1 voters n1 n2 n3 n4',
      'deliver n1>n2 n1>n3',
      'lose n1>n4',
      'deliver n2>n1 n3>n1',
      'lose n1>n4',
      'deliver n1>n2 n1>n3',
      'crash n1',
    ];
    expect(last(...promoted, 'elect n2', 'status')).toContain('n2 leader term 2');
  });
});

describe('thesis §6.2: a leader without a quorum', () => {
  test('steps down', () => {
    expect(status('n1', last(...three, 'cut n1 n2,n3', 'tick n1 40', 'status'))).toContain('follower');
  });
});

describe('thesis §6.3: exactly-once requests', () => {
  test('a command that is forwarded twice is appended twice, for registers/sessions.ts to deduplicate', () => {
    const output = all(...three, 'propose n2 x', 'settle', 'propose n2 x', 'settle');
    expect(output.match(/n1 applies \[\d@1 x\]/g)).toHaveLength(2);
  });
});

describe('thesis §6.4: reads without the log (leases: lease.test.ts)', () => {
  test('need a heartbeat round but no entry, and a follower gets the read index from its leader', () => {
    const output = all(...three, 'read n2', 'settle');
    expect(output).toContain('n2 > n1 read-index 1');
    expect(output).toContain('n2 serves read 1');
    expect(output).not.toContain('2@1');
  });

  test('are not served by a deposed leader', () => {
    const output = all(...three, 'cut n1 n2,n3', 'elect n2', 'propose n2 x', 'settle', 'read n1', 'settle');
    expect(output).not.toContain('n1 serves read');
  });
});

describe('thesis §9.6: pre-vote', () => {
  test('a partitioned node rejoins without a higher term and does not depose the leader', () => {
    const output = last(...three, 'cut n3 n1,n2', 'tick n3 200', 'heal', 'tick n1 2', 'settle', 'status');
    expect(output).toContain('n1 leader term 1');
    expect(status('n3', output)).toContain('follower term 1 leader n1');
  });
});
