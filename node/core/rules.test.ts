/**
 * The purpose of each rule: with all rules a scene ends well, and with that one rule broken the same scene does
 * not. Some mutants need more than a short scene: the simulator catches them (`docs/mutants.md`).
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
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

/** Lines that a scene tells only if the rule holds, and only if it is broken; one of them will do. */
interface Told {
  readonly kept?: string;
  readonly broken?: string | RegExp;
}
interface Case extends Told {
  readonly scene: (node: Composition) => string;
}

/** Plays a script, line by line, and returns its output; also the invariant that was found broken. */
function play(lines: readonly string[], node: Composition): string {
  const cluster = new ScriptedCluster(node);
  try {
    return lines.flatMap((line) => cluster.run(line)).join('\n');
  } catch (error) {
if (!(error instanceof InvariantViolation)) throw error; return `${error.property ?? 'internal'}: ${error.message}`;
  }
}

function script(text: string, told: Told): Case {
  const lines = text
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '');
  return { scene: (node) => play(lines, node), ...told };
}

function golden(file: string, told: Told): Case {
  const text = readFileSync(join(import.meta.dirname, 'testdata', file), 'utf8');
  const commands = text.split('\n').filter((line) => line.startsWith('> '));
  return script(commands.map((line) => line.slice(2)).join('\n'), told);
}

/**
 * One follower of n2 in a cluster of three, given these messages of n2 and then this number of ticks; tells
 * its messages and actions.
 */
function follower(messages: readonly Message[], told: Told, ticks = 0, held: readonly Entry[] = []): Case {
  const scene = ({ createRaft, rules }: Composition): string => {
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
    const tell = (): string[] => {
      const { send, install, apply } = raft.takeEffects();
      return [
        ...send.map(({ message }) => describeMessage(message)),
        ...(install === null ? [] : [`installs ${install.data.join(' ')}`]),
        ...(apply.length === 0 ? [] : [`applies ${describeEntries(apply)}`]),
      ];
    };
    const told: string[] = [];
    for (const message of messages) {
      raft.step({ kind: 'message', from: 'n2', message });
      told.push(...tell());
    }
    for (let left = ticks; left > 0; left -= 1) {
      raft.step({ kind: 'tick', missed: 0 });
      told.push(...tell());
    }
    return [...told, `voters ${raft.status.voters.join(' ')}`].join('\n');
  };
  return { scene, ...told };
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
 * n1 leads; n1, n4 and n5 are to follow on n1, n2 and n3, and the joint configuration is committed, but only
 * n1, n4 and n5 know it.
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
    { broken: /^leader-completeness:/ },
  ),
  // n1 and n2 both pass the pre-vote, and ask n3 in the same term.
  'votes-twice': script(
    `cluster n1 n2 n3
     tick n1 20
     deliver n1>n3
     tick n2 20
     deliver n2>n3
     deliver n3>n1 n3>n2
     cut n1 n2
     settle`,
    { broken: /^election-safety:.*term 1\b/ },
  ),
  'elected-by-union': script(`${joint}\n lose n4>n1 n5>n1\n crash n1\n restart n1\n elect n4\n status`, {
    kept: 'n4 candidate term 1',
    broken: 'n4 leader term 2',
  }),
  // n1 passes the pre-vote with two answers, and the other two come when it asks for votes.
  'counts-pre-votes': script(
    `cluster n1 n2 n3 n4 n5
     tick n1 20
     deliver n1>n2 n1>n3 n1>n4 n1>n5
     deliver n2>n1 n3>n1
     deliver n4>n1 n5>n1
     status`,
    { kept: 'n1 candidate term 1', broken: 'n1 leader term 1' },
  ),
  // The vote that n3 gives n1 in term 1 comes when n1 campaigns in term 2.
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
    { kept: 'n1 candidate term 2', broken: 'n1 leader term 2' },
  ),
  'counts-its-vote-early': script('cluster n1 \n slow-disk n1 \n elect n1 \n status', {
    kept: 'n1 candidate term 0',
    broken: 'n1 leader term 1',
  }),
  // n3 was away and comes back while n1 is heard by everyone else.
  'is-disturbed': script(
    `cluster n1 n2 n3
     elect n1
     cut n3 n1,n2
     tick n3 20
     heal
     tick n3 40
     settle
     status`,
    { kept: 'n1 leader term 1', broken: 'n1 follower term 2' },
  ),
  // n4 is asked to lead, and is removed before its request for votes arrives.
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
    { kept: 'n2 follower term 1 leader n1', broken: 'n2 follower term 2 leader -' },
  ),
  // n4 was removed, which n3 knows, and added again, which n3 does not; without n1 nobody leads unless n3
  // votes for it.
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
    { kept: 'n4 leader term 2', broken: 'n4 candidate term 1' },
  ),
  'campaigns-while-installing': follower([chunk(0, [1, 2], true)], { broken: 'pre-vote-request' }, 40),
  // n3 has the longest log and does not know that n4, which is gone, is no voter any more.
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
    { kept: 'n3 leader term 2', broken: 'n3 candidate term 1' },
  ),
  'leads-alone': script('cluster n1 n2 n3 \n elect n1 \n cut n1 n2,n3 \n tick n1 40 \n status', {
    kept: 'n1 follower term 1',
    broken: 'n1 leader term 1',
  }),

  // The leader's entry 1 is of term 2, and n1 holds another one.
  'appends-anything': follower(
    [{ kind: 'append', term: 2, previous: { index: 1, term: 2 }, entries: [noOp(2, 2)], commit: 2 }],
    { broken: '2@2 no-op' },
    0,
    [noOp(1, 1)],
  ),
  'never-truncates': follower(
    [{ kind: 'append', term: 2, previous: { index: 1, term: 1 }, entries: [noOp(2, 2)], commit: 2 }],
    { kept: '2@2 no-op', broken: '2@1 no-op' },
    0,
    [noOp(1, 1), noOp(2, 1)],
  ),
  // n3 follows n2 in term 2 when an append of n1 comes, which led in term 1.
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
    { kept: 'n3 > n1 stale term 2', broken: /^election-safety:.*term 2\b.*n2.*n1/ },
  ),
  // n1 loses x in a crash and leads again; the answer to its read is the first that n2 hears of term 2.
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
    { broken: 'n2 applies [2@1 x]' },
  ),
  'commits-what-anyone-holds': script(
    'cluster n1 n2 n3 \n elect n1 \n cut n1 n2,n3 \n propose n1 x \n settle',
    { broken: 'n1 applies [2@1 x]' },
  ),
  'commits-what-union-holds': script(`${joint}\n settle`, {
    broken: 'n1 applies [4@1 voters(n1 n4 n5) removed(n2 n3)]',
  }),
  'commits-earlier-terms': golden('figure-8.txt', { broken: 'n1 applies [2@1 x]' }),
  // Entry 2 of n1 is of term 1, and the leader of term 2 has another one there, of which it has not heard
  // yet.
  'commits-beyond-what-it-knows': follower(
    [{ kind: 'append', term: 2, previous: { index: 1, term: 1 }, entries: [], commit: 2 }],
    { broken: '2@1 no-op' },
    0,
    [noOp(1, 1), noOp(2, 1)],
  ),

  'stale-reads': golden('reads.txt', {
    kept: 'n1 refuses 4: not-leader',
    broken: 'n1 serves read 4',
  }),
  // Both followers answer heartbeats, while their disks hold up the first entry of the term.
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
    { broken: 'n1 serves read 1' },
  ),
  // The answers to round 1 come when n1 does not lead any more, and has been asked for a read.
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
    { broken: 'n1 serves read 1' },
  ),

  'changes-too-early': golden('membership-2015.txt', { kept: 'n2 change 3: in-progress' }),
  // n4 was asked for first, and is gone as soon as it is there.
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
    { kept: 'n1 change 2: in-progress', broken: 'removed(n4)' },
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
    { kept: 'n2 2: voters(n1 n2) removed(n3)', broken: 'n2 0: voters(n1 n2 n3)' },
  ),
  // n4 and n5 alone decide, and no earlier voter has heard of it.
  'swaps-voters-at-once': script(`${joint}\n settle \n members`, {
    kept: 'n1 3: voters(n1 n4 n5) outgoing(n1 n2 n3)',
    broken: 'n1 3: voters(n1 n4 n5) removed(n2 n3)',
  }),
  'demotes-at-once': script(
    'cluster n1 n2 n3 n4 \n elect n1 \n change n1 voters n1 n2 learners n3 n4 \n settle',
    { kept: 'n1 change 1: done', broken: 'n1 change 1: given-up' },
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
    { kept: 'voters n1 n2 n3', broken: 'voters n8 n9' },
  ),
  'stays-joint': golden('membership-joint-crash.txt', {
    kept: 'n4 5: voters(n1 n4 n5) removed(n2 n3)',
    broken: 'n4 3: voters(n1 n4 n5) outgoing(n1 n2 n3)',
  }),
  'promotes-laggards': golden('membership-no-catch-up.txt', {
    kept: 'n1 change 1: not-caught-up',
    broken: 'n1 3: voters(n1 n2 n3)',
  }),
  'removed-leader-stays': script(
    'cluster n1 n2 n3 \n elect n1 \n change n1 voters n2 n3 \n settle \n status',
    { kept: 'n2 leader term 2', broken: 'n1 leader term 1 leader n1 commit 2' },
  ),
  'waits-for-removed': script(
    `cluster n1 n2 n3
     elect n1
     cut n1 n3
     change n1 voters n1 n2
     transfer n1 n3
     settle
     propose n1 x`,
    { kept: 'n1 writes [3@1 x]', broken: 'n1 refuses 2: not-leader' },
  ),
  'hands-over-to-removed': script(
    `cluster n1 n2 n3
     elect n1
     change n1 voters n1 n2
     settle
     transfer n1 n2`,
    { kept: 'n1 > n2 timeout-now', broken: 'n1 > n3 timeout-now' },
  ),
  'says-no-farewell': script(
    `cluster n1 n2 n3
     elect n1
     change n1 voters n1 n2
     settle
     members`,
    { kept: 'n3 2: voters(n1 n2) removed(n3)', broken: 'n3 0: voters(n1 n2 n3)' },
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
    { kept: 'n2 follower term 1', broken: 'n2 candidate term 2' },
  ),

  'installs-old-snapshots': follower(
    [
      { kind: 'append', term: 1, previous: { index: 6, term: 1 }, entries: [], commit: 6 },
      chunk(0, [1, 2], true),
    ],
    { broken: 'installs 1 2' },
    0,
    [1, 2, 3, 4, 5, 6].map((index) => noOp(index, 1)),
  ),
  // n1 has compacted its log before n4 was added.
  'installs-snapshots-of-others': script(
    `cluster n1 n2 n3
     elect n1
     propose n1 a
     settle
     snapshot n1
     add n4
     change n1 voters n1 n2 n3 learners n4
     settle`,
    { kept: 'n4 restores snapshot 3@1', broken: 'n4 restores snapshot 2@1' },
  ),
  'takes-chunks-in-any-order': follower(
    [chunk(0, [1, 2]), chunk(4, [5, 6], true), chunk(2, [3, 4]), chunk(4, [5, 6], true)],
    { kept: 'installs 1 2 3 4 5 6', broken: 'installs 1 2 5 6' },
  ),
  'snapshots-without-configuration': script(`${joint}\n snapshot n4 \n crash n4 \n restart n4 \n members`, {
    kept: 'n4 3: voters(n1 n4 n5) outgoing(n1 n2 n3)',
    broken: /n4 3: voters\(n1 n4 n5\)$/m,
  }),
};

const right = referenceComposition;

describe('the rules', () => {
  test('each have a wrong node that breaks them, and a scene that shows it', () => {
    const broken = new Set(
      mutants.flatMap(({ name, rules }) => (name in cases ? Object.keys(rules ?? {}) : [])),
    );
    expect([...broken].sort()).toEqual(Object.keys(raftRules).sort());
  });

  test('that make a configuration at apply safe name wrong nodes that there are', () => {
    const page = readFileSync(join(import.meta.dirname, '../../docs/raft.md'), 'utf8');
    const rows = [...page.matchAll(/^\| \d+ +\|.*\| ([^|]*) \|$/gm)].map(([, names = '']) => names);
    expect(rows).toHaveLength(11);
    const names = rows.flatMap((row) => [...row.matchAll(/`([\w-]+)`/g)].map(([, name = '']) => name));
    const known = mutants.map(({ name }) => name);
    expect(names.filter((name) => !known.includes(name))).toEqual([]);
  });
});

test('nothing in a node that runs leads to a wrong one', () => {
  const node = join(import.meta.dirname, '..');
  const files = readdirSync(node, { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith('.ts') && !/\.test\.ts$|^(dist|node_modules|mutants|testing)\//.test(file),
  );
  const importers = files.filter((file) =>
    /from '[^']*(mutants|testing)\//.test(readFileSync(join(node, file), 'utf8')),
  );
  expect(files).toContain('main.ts');
  expect(importers).toEqual([]);
});

describe('a node that', () => {
  test.each(Object.entries(cases).map(([name, shown]) => ({ name, shown, mutant: mutantCalled(name) })))(
    '$name',
    ({ shown, mutant }) => {
      const wrong = compose(mutant, right);
      const [kept, broken] = [shown.scene(right), shown.scene(wrong)];
      expect(shown.kept ?? shown.broken).toBeDefined();
      if (shown.kept !== undefined) {
        expect(kept).toContain(shown.kept);
        expect(broken).not.toContain(shown.kept);
      }
      if (shown.broken !== undefined) {
        expect(broken).toMatch(shown.broken);
        expect(kept).not.toMatch(shown.broken);
      }
    },
  );
});

function mutantCalled(name: string): Mutant {
  const mutant = mutants.find((each) => each.name === name);
  if (mutant === undefined) throw new Error(`there is no mutant ${name}`);
  return mutant;
}
