/**
 * Shows why each rule is needed: in each scenario the correct node behaves correctly, and a mutant that
 * violates the rule does not. Mutants that need more than a short scenario are caught by the simulator
 * (`bench/results/mutants.md`).
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { InvariantViolation } from './assert.ts';
import { votersOnly } from './configuration.ts';
import { describeEntries, describeMessage } from './describe.ts';
import type { Entry } from './entry.ts';
import type { Message } from './messages.ts';
import { raftRules } from './rules.ts';
import type { Mutant } from '../mutants/mutant.ts';
import { compose } from '../mutants/mutant.ts';
import { mutants } from '../mutants/mutants.ts';
import type { Composition } from '../runtime/composition.ts';
import { referenceComposition } from '../runtime/composition.ts';
import { ScriptedCluster } from '../testing/script.ts';

/**
 * Text that must appear only in the correct node's output, or only in the mutant's. At least one of the two
 * fields must be set.
 */
interface Expected {
  readonly onlyCorrect?: string;
  readonly onlyMutant?: string | RegExp;
}
interface Case extends Expected {
  readonly scenario: (node: Composition) => string;
}

/** Runs a script and returns its output, or the violated invariant if an assertion fails. */
function runScript(lines: readonly string[], node: Composition): string {
  const cluster = new ScriptedCluster(node);
  try {
    return lines.flatMap((line) => cluster.run(line)).join('\n');
  } catch (error) {
    if (!(error instanceof InvariantViolation)) throw error;
    return `${error.property ?? 'internal'}: ${error.message}`;
  }
}

function script(text: string, expected: Expected): Case {
  const lines = text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
  return { scenario: (node) => runScript(lines, node), ...expected };
}

function golden(file: string, expected: Expected): Case {
  const text = readFileSync(join(import.meta.dirname, 'testdata', file), 'utf8');
  const commands = text.split('\n').filter((line) => line.startsWith('> '));
  return script(commands.map((line) => line.slice(2)).join('\n'), expected);
}

/**
 * Builds a scenario with a single node: n1, a follower of n2 in a three-node cluster. n1 starts with the log
 * `held`, receives `messages` from n2, and then runs for `ticks` ticks. The output lists n1's messages and
 * actions.
 */
function follower(
  messages: readonly Message[],
  expected: Expected,
  ticks = 0,
  held: readonly Entry[] = [],
): Case {
  const scenario = ({ createRaft, rules }: Composition): string => {
    const raft = createRaft({
      id: 'n1',
      incarnation: 1,
      timing: { heartbeatTicks: 2, electionTicksMin: 10, electionTicksMax: 20, catchUpTicks: 40 },
      keptEntries: 0,
      recovered: {
        hardState: { term: 1, votedFor: null, commit: 0 },
        base: { index: 0, term: 0 },
        entries: held,
        configuration: votersOnly(['n1', 'n2', 'n3']),
        snapshot: null,
      },
      rules,
      random: () => 0.5,
    });
    const drain = (): string[] => {
      const { send, install, apply } = raft.takeEffects();
      return [
        ...send.map(({ message }) => describeMessage(message)),
        ...(install === null ? [] : [`installs ${install.data.join(' ')}`]),
        ...(apply.length === 0 ? [] : [`applies ${describeEntries(apply)}`]),
      ];
    };
    const output: string[] = [];
    for (const message of messages) {
      raft.step({ kind: 'message', from: 'n2', message });
      output.push(...drain());
    }
    for (let left = ticks; left > 0; left -= 1) {
      raft.step({ kind: 'tick', missed: 0 });
      output.push(...drain());
    }
    return [...output, `voters ${raft.status.voters.join(' ')}`].join('\n');
  };
  return { scenario, ...expected };
}

const noOp = (index: number, term: number): Entry => ({ index, term, payload: { kind: 'no-op' } });
const chunk = (offset: number, data: readonly number[], isLast = false): Message => ({
  kind: 'snapshot-chunk',
  term: 1,
  base: { index: 5, term: 1 },
  configuration: votersOnly(['n1', 'n2', 'n3']),
  offset,
  data: Uint8Array.from(data),
  isLast,
});

/**
 * Leader n1 is changing the voters from n1, n2, n3 to n1, n4, n5. The joint configuration is committed, but
 * only n1, n4 and n5 know that.
 */
const joint = `
  cluster n1 n2 n3
  elect n1
  add n4
  add n5
  change n1 voters n1 n2 n3 learners n4 n5
  settle
  change n1 voters n1 n4 n5
  deliver n1>n2 n1>n3 n1>n4 n1>n5
  deliver n2>n1 n3>n1 n4>n1 n5>n1
  lose n1>n2 n1>n3
  deliver n1>n4 n1>n5
  cut n2,n3 n1,n4,n5
`;

const cases: Readonly<Record<string, Case>> = {
  'votes-for-any-log': script(
    `cluster n1 n2 n3
     elect n1
     cut n3 n1,n2
     propose n1 x
     settle
     crash n1
     heal
     elect n3
     status`,
    { onlyMutant: /^leader-completeness:/ },
  ),
  // n1 and n2 both win the pre-vote, and request n3's vote in the same term.
  'votes-twice': script(
    `cluster n1 n2 n3
     tick n1 20
     deliver n1>n3
     tick n2 20
     deliver n2>n3
     deliver n3>n1 n3>n2
     cut n1 n2
     settle`,
    { onlyMutant: /^election-safety:.*term 1\b/ },
  ),
  'elected-by-union': script(`${joint}\n lose n4>n1 n5>n1\n crash n1\n restart n1\n elect n4\n status`, {
    onlyCorrect: 'n4 candidate term 1',
    onlyMutant: 'n4 leader term 2',
  }),
  // n1 wins the pre-vote with two responses. The other two pre-votes arrive during the real election.
  'counts-pre-votes': script(
    `cluster n1 n2 n3 n4 n5
     tick n1 20
     deliver n1>n2 n1>n3 n1>n4 n1>n5
     deliver n2>n1 n3>n1
     deliver n4>n1 n5>n1
     status`,
    { onlyCorrect: 'n1 candidate term 1', onlyMutant: 'n1 leader term 1' },
  ),
  // n3's vote for n1 in term 1 arrives while n1 campaigns in term 2.
  'counts-old-votes': script(
    `cluster n1 n2 n3
     tick n1 20
     deliver n1>n2
     deliver n2>n1
     deliver n1>n3
     lose n1>n2
     tick n1 20
     deliver n1>n2
     deliver n2>n1
     deliver n3>n1
     status`,
    { onlyCorrect: 'n1 candidate term 2', onlyMutant: 'n1 leader term 2' },
  ),
  'counts-its-vote-early': script('cluster n1 \n slow-disk n1 \n elect n1 \n status', {
    onlyCorrect: 'n1 candidate term 0',
    onlyMutant: 'n1 leader term 1',
  }),
  // n3 rejoins after a partition, while n1 is still a healthy leader.
  'is-disturbed': script(
    `cluster n1 n2 n3
     elect n1
     cut n3 n1,n2
     tick n3 20
     heal
     tick n3 40
     settle
     status`,
    { onlyCorrect: 'n1 leader term 1', onlyMutant: 'n1 follower term 2' },
  ),
  // n4 is the target of a leadership transfer, but is removed before its vote requests arrive.
  'heeds-removed': script(
    `cluster n1 n2 n3 n4
     elect n1
     change n1 voters n1 n2 n3
     deliver n1>n4
     deliver n4>n1
     transfer n1 n4
     deliver n1>n4
     deliver n1>n2 n1>n3
     deliver n2>n1 n3>n1
     deliver n1>n2 n1>n3
     deliver n4>n2 n4>n3
     status`,
    { onlyCorrect: 'n2 follower term 1 leader n1', onlyMutant: 'n2 follower term 2 leader -' },
  ),
  // n4 is removed and then added again, but n3 sees only the removal. With n1 down, n4 needs n3's vote to
  // win.
  'ignores-who-came-back': script(
    `cluster n1 n2 n3 n4
     elect n1
     change n1 voters n1 n2 n3
     settle
     cut n3 n1,n2,n4
     change n1 voters n1 n2 n3 n4
     settle
     crash n1
     heal
     elect n4
     members
     status`,
    { onlyCorrect: 'n4 leader term 2', onlyMutant: 'n4 candidate term 1' },
  ),
  'campaigns-while-installing': follower([chunk(0, [1, 2], true)], { onlyMutant: 'pre-vote-request' }, 40),
  // n3 has the longest log, but does not know that the crashed n4 is no longer a voter.
  'learns-nothing-from-votes': script(
    `cluster n1 n2 n3 n4
     elect n1
     change n1 voters n1 n2 n3
     deliver n1>n2
     propose n1 x
     lose n1>n2 n1>n4
     deliver n1>n3
     deliver n2>n1 n3>n1
     lose n1>n2 n1>n3 n1>n4
     tick n1 2
     deliver n1>n2
     lose n1>n3 n1>n4
     crash n1
     crash n4
     elect n2
     elect n3
     status`,
    { onlyCorrect: 'n3 leader term 2', onlyMutant: 'n3 candidate term 1' },
  ),
  'leads-alone': script('cluster n1 n2 n3 \n elect n1 \n cut n1 n2,n3 \n tick n1 40 \n status', {
    onlyCorrect: 'n1 follower term 1',
    onlyMutant: 'n1 leader term 1',
  }),

  // The leader's entry 1 has term 2, while n1's has term 1.
  'appends-anything': follower(
    [{ kind: 'append', term: 2, previous: { index: 1, term: 2 }, entries: [noOp(2, 2)], commit: 2 }],
    { onlyMutant: '2@2 no-op' },
    0,
    [noOp(1, 1)],
  ),
  'never-truncates': follower(
    [{ kind: 'append', term: 2, previous: { index: 1, term: 1 }, entries: [noOp(2, 2)], commit: 2 }],
    { onlyCorrect: '2@2 no-op', onlyMutant: '2@1 no-op' },
    0,
    [noOp(1, 1), noOp(2, 1)],
  ),
  // n3 already follows n2 in term 2 when an append arrives from n1, the leader of term 1.
  'obeys-old-leaders': script(
    `cluster n1 n2 n3
     elect n1
     propose n1 x
     campaign n2
     deliver n2>n3
     deliver n3>n2
     deliver n2>n3
     deliver n3>n2
     deliver n2>n3
     deliver n1>n3`,
    { onlyCorrect: 'n3 > n1 stale term 2', onlyMutant: /^election-safety:.*term 2\b.*n2.*n1/ },
  ),
  // n1 crashes before it has persisted x, and is re-elected without x. n2 still has x. The first message of
  // term 2 to reach n2 is a ReadIndex response, which must not make n2 commit x.
  'commits-across-terms': script(
    `cluster n1 n2 n3
     elect n1
     slow-disk n1
     propose n1 x
     deliver n1>n2
     lose n1>n3
     crash n1
     restart n1
     cut n1 n2
     campaign n1 n3
     settle
     heal
     read n2
     deliver n2>n1
     lose n1>n2
     deliver n1>n3
     deliver n3>n1
     deliver n1>n2`,
    { onlyMutant: 'n2 applies [2@1 x]' },
  ),
  'commits-what-anyone-holds': script(
    'cluster n1 n2 n3 \n elect n1 \n cut n1 n2,n3 \n propose n1 x \n settle',
    { onlyMutant: 'n1 applies [2@1 x]' },
  ),
  'commits-what-union-holds': script(`${joint}\n settle`, {
    onlyMutant: 'n1 applies [4@1 voters(n1 n4 n5) removed(n2 n3)]',
  }),
  'commits-earlier-terms': golden('figure-8.txt', { onlyMutant: 'n1 applies [2@1 x]' }),
  // n1's entry 2 has term 1. The leader of term 2 has a different entry 2, which n1 has not received yet.
  'commits-beyond-what-it-knows': follower(
    [{ kind: 'append', term: 2, previous: { index: 1, term: 1 }, entries: [], commit: 2 }],
    { onlyMutant: '2@1 no-op' },
    0,
    [noOp(1, 1), noOp(2, 1)],
  ),

  'stale-reads': golden('reads.txt', {
    onlyCorrect: 'n1 refuses 4: not-leader',
    onlyMutant: 'n1 serves read 4',
  }),
  // Both followers acknowledge heartbeats, but their slow disks delay the commit of n1's no-op entry.
  'reads-too-early': script(
    `cluster n1 n2 n3
     tick n1 20
     deliver n1>n2
     deliver n2>n1
     deliver n1>n2
     deliver n2>n1
     slow-disk n2
     slow-disk n3
     read n1
     settle`,
    { onlyMutant: 'n1 serves read 1' },
  ),
  // The acknowledgements of heartbeat round 1 arrive after n1 has been deposed and has received a read.
  'reads-by-earlier-round': script(
    `cluster n1 n2 n3
     elect n1
     tick n1 2
     deliver n1>n2 n1>n3
     cut n1 n2,n3
     campaign n2
     deliver n2>n3
     deliver n3>n2
     deliver n2>n3
     read n1
     deliver n2>n1 n3>n1`,
    { onlyMutant: 'n1 serves read 1' },
  ),

  // The response to the first read is still on its way when x commits, and when the second read arrives.
  'shares-read-index': script(
    `cluster n1 n2 n3
     elect n1
     read n3
     deliver n3>n1
     deliver n1>n2
     deliver n2>n1
     propose n1 x
     deliver n1>n2
     deliver n2>n1
     read n3
     deliver n1>n3`,
    { onlyMutant: 'n3 serves read 3' },
  ),
  // n2 commits x, which n1 has not seen commit while it led.
  'proposes-again': script(
    `cluster n1 n2 n3
     elect n1
     propose n1 x
     deliver n1>n2 n1>n3
     lose n2>n1 n3>n1
     cut n1 n2,n3
     elect n2
     heal
     tick n2 2
     settle
     transfer n2 n1
     settle`,
    { onlyMutant: /n3 applies .*x[^]*n3 applies .*x/ },
  ),

  'changes-too-early': golden('membership-2015.txt', { onlyCorrect: 'n2 change 3: in-progress' }),
  // The mutant accepts the second change while the first is in progress. The second does not list n4, so n4
  // is removed right after it is added.
  'changes-twice-at-once': script(
    `cluster n1 n2 n3
     elect n1
     add n4
     add n5
     cut n1 n2,n3
     change n1 voters n1 n2 n3 learners n4
     change n1 voters n1 n2 n3 learners n5
     heal
     tick n1 2
     settle`,
    { onlyCorrect: 'n1 change 2: in-progress', onlyMutant: 'removed(n4)' },
  ),
  'forgets-commit-index': script(
    `cluster n1 n2 n3
     elect n1
     change n1 voters n1 n2
     settle
     propose n1 x
     settle
     crash n2
     restart n2
     members`,
    { onlyCorrect: 'n2 2: voters(n1 n2) removed(n3)', onlyMutant: 'n2 0: voters(n1 n2 n3)' },
  ),
  // n4 and n5 form a quorum with n1, although n2 and n3 have not seen the change.
  'swaps-voters-at-once': script(`${joint}\n settle \n members`, {
    onlyCorrect: 'n1 3: voters(n1 n4 n5) outgoing(n1 n2 n3)',
    onlyMutant: 'n1 3: voters(n1 n4 n5) removed(n2 n3)',
  }),
  'demotes-at-once': script(
    'cluster n1 n2 n3 n4 \n elect n1 \n change n1 voters n1 n2 learners n3 n4 \n settle',
    { onlyCorrect: 'n1 change 1: done', onlyMutant: 'n1 change 1: given-up' },
  ),
  'validates-nothing': follower(
    [
      {
        kind: 'append',
        term: 1,
        previous: { index: 0, term: 0 },
        entries: [
          { index: 1, term: 1, payload: { kind: 'configuration', configuration: votersOnly(['n8', 'n9']) } },
        ],
        commit: 1,
      },
    ],
    { onlyCorrect: 'voters n1 n2 n3', onlyMutant: 'voters n8 n9' },
  ),
  'stays-joint': golden('membership-joint-crash.txt', {
    onlyCorrect: 'n4 5: voters(n1 n4 n5) removed(n2 n3)',
    onlyMutant: 'n4 3: voters(n1 n4 n5) outgoing(n1 n2 n3)',
  }),
  'promotes-laggards': golden('membership-no-catch-up.txt', {
    onlyCorrect: 'n1 change 1: not-caught-up',
    onlyMutant: 'n1 3: voters(n1 n2 n3)',
  }),
  'removed-leader-stays': script(
    'cluster n1 n2 n3 \n elect n1 \n change n1 voters n2 n3 \n settle \n status',
    { onlyCorrect: 'n2 leader term 2', onlyMutant: 'n1 leader term 1 leader n1 commit 2' },
  ),
  'waits-for-removed': script(
    `cluster n1 n2 n3
     elect n1
     cut n1 n3
     change n1 voters n1 n2
     transfer n1 n3
     settle
     propose n1 x`,
    { onlyCorrect: 'n1 writes [3@1 x]', onlyMutant: 'n1 refuses 2: not-leader' },
  ),
  'hands-over-to-removed': script(
    `cluster n1 n2 n3
     elect n1
     change n1 voters n1 n2
     settle
     transfer n1 n2`,
    { onlyCorrect: 'n1 > n2 timeout-now', onlyMutant: 'n1 > n3 timeout-now' },
  ),
  'says-no-farewell': script(
    `cluster n1 n2 n3
     elect n1
     change n1 voters n1 n2
     settle
     members`,
    { onlyCorrect: 'n3 2: voters(n1 n2) removed(n3)', onlyMutant: 'n3 0: voters(n1 n2 n3)' },
  ),
  'hands-over-to-laggards': script(
    `cluster n1 n2 n3
     elect n1
     cut n1 n2
     propose n1 x
     settle
     heal
     transfer n1 n2
     deliver n1>n2
     status`,
    { onlyCorrect: 'n2 follower term 1', onlyMutant: 'n2 candidate term 2' },
  ),

  'installs-old-snapshots': follower(
    [
      { kind: 'append', term: 1, previous: { index: 6, term: 1 }, entries: [], commit: 6 },
      chunk(0, [1, 2], true),
    ],
    { onlyMutant: 'installs 1 2' },
    0,
    [1, 2, 3, 4, 5, 6].map((index) => noOp(index, 1)),
  ),
  // n1's snapshot was taken before n4 was added, so the snapshot's configuration does not include n4.
  'installs-snapshots-of-others': script(
    `cluster n1 n2 n3
     elect n1
     propose n1 a
     settle
     snapshot n1
     add n4
     change n1 voters n1 n2 n3 learners n4
     settle`,
    { onlyCorrect: 'n4 restores snapshot 3@1', onlyMutant: 'n4 restores snapshot 2@1' },
  ),
  'takes-chunks-in-any-order': follower(
    [chunk(0, [1, 2]), chunk(4, [5, 6], true), chunk(2, [3, 4]), chunk(4, [5, 6], true)],
    { onlyCorrect: 'installs 1 2 3 4 5 6', onlyMutant: 'installs 1 2 5 6' },
  ),
  'snapshots-without-configuration': script(`${joint}\n snapshot n4 \n crash n4 \n restart n4 \n members`, {
    onlyCorrect: 'n4 3: voters(n1 n4 n5) outgoing(n1 n2 n3)',
    onlyMutant: /n4 3: voters\(n1 n4 n5\)$/m,
  }),
};

const correct = referenceComposition;

describe('the rules', () => {
  test('each have a mutant that violates them, and a scenario that exposes it', () => {
    const violated = new Set(
      mutants.flatMap(({ name, rules }) => (name in cases ? Object.keys(rules ?? {}) : [])),
    );
    expect([...violated].sort()).toEqual(Object.keys(raftRules).sort());
  });

  test('for applying configurations at commit, in docs/learn/reference-node.md, refer to existing mutants', () => {
    const page = readFileSync(join(import.meta.dirname, '../../docs/learn/reference-node.md'), 'utf8');
    const rows = [...page.matchAll(/^\| \d+ +\|.*\| ([^|]*) \|$/gm)].map(([, names = '']) => names);
    expect(rows).toHaveLength(11);
    const names = rows.flatMap((row) => [...row.matchAll(/`([\w-]+)`/g)].map(([, name = '']) => name));
    const known = mutants.map(({ name }) => name);
    expect(names.filter((name) => !known.includes(name))).toEqual([]);
  });
});

test('production code imports no mutant, variant or test helper', () => {
  const node = join(import.meta.dirname, '..');
  const files = readdirSync(node, { recursive: true, encoding: 'utf8' }).filter(
    (file) =>
      file.endsWith('.ts') && !/\.test\.ts$|^(dist|node_modules|mutants|variants|testing)\//.test(file),
  );
  const importers = files.filter((file) =>
    /from '[^']*(mutants|variants|testing)\//.test(readFileSync(join(node, file), 'utf8')),
  );
  expect(files).toContain('main.ts');
  expect(importers).toEqual([]);
});

describe('the scenario exposes the mutant', () => {
  test.each(Object.entries(cases).map(([name, testCase]) => ({ name, testCase, mutant: findMutant(name) })))(
    '$name',
    ({ testCase, mutant }) => {
      const faulty = compose(mutant, correct);
      const [correctOutput, mutantOutput] = [testCase.scenario(correct), testCase.scenario(faulty)];
      expect(testCase.onlyCorrect ?? testCase.onlyMutant).toBeDefined();
      if (testCase.onlyCorrect !== undefined) {
        expect(correctOutput).toContain(testCase.onlyCorrect);
        expect(mutantOutput).not.toContain(testCase.onlyCorrect);
      }
      if (testCase.onlyMutant !== undefined) {
        expect(mutantOutput).toMatch(testCase.onlyMutant);
        expect(correctOutput).not.toMatch(testCase.onlyMutant);
      }
    },
  );
});

function findMutant(name: string): Mutant {
  const mutant = mutants.find((each) => each.name === name);
  if (mutant === undefined) throw new Error(`there is no mutant ${name}`);
  return mutant;
}
