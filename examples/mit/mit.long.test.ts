/** A solution for MIT's course is tested and asked in the forms of its years, and each mistake in it is named. */
import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { forms, lay } from './lay.ts';
import { mistakes } from './mistakes.ts';

const root = resolve(import.meta.dirname, '../..');
const directory = mkdtempSync(join(tmpdir(), 'raft-lab-mit-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const hasGo = spawnSync('go', ['version']).status === 0;
if (!hasGo) process.stderr.write('\nSKIPPED: the tests of examples/mit did not run. They need Go.\n\n');
const testWithGo = hasGo ? test : test.skip;

interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

function raftLab(...args: readonly string[]): Promise<Ended> {
  return new Promise((ended) => {
    const lab = spawn(join(root, 'raft-lab'), [...args, '--out', mkdtempSync(join(directory, 'out-'))]);
    const said = { stdout: '', stderr: '' };
    for (const stream of ['stdout', 'stderr'] as const)
      lab[stream].on('data', (text) => (said[stream] += String(text)));
    lab.on('close', (code) => ended({ code, ...said }));
  });
}

const undecided = 3;
const mostRuns = 5;

/** Random faults need not hit a mistake, and a busy machine decides nothing: other seeds follow. */
async function runUntil(code: number, ...args: readonly string[]): Promise<Ended> {
  for (let runs = 1; ; runs += 1) {
    const ended = await raftLab('test', '--nodes', '3', '--seed', String(runs), ...args);
    if (ended.code === code || runs === mostRuns || (code === 0 && ended.code !== undecided)) return ended;
  }
}

describe.each(forms)('the form of %i', (form) => {
  testWithGo('passes a run, and keeps every rule', async () => {
    const folder = await lay(join(directory, String(form)), { form });
    expect(await runUntil(0, '--course', folder, '--time', '20')).toMatchObject({ code: 0 });
    const asked = await raftLab('rules', '--course', folder);
    expect(asked).toMatchObject({ code: 0 });
    expect(Number(/^(\d+) passed, /m.exec(asked.stdout)?.[1])).toBeGreaterThan(95);
  });
});

/** A question of `rules` that the node fails, and the rule that it breaks. */
const askable: Partial<Record<keyof typeof mistakes, readonly [question: string, rule: string]>> = {
  'vote-not-saved': ['vote-survives-restart', 'votes-remembered'],
  'late-append-cuts': ['late-append-deletes-nothing', 'truncates-conflicts-only'],
  'snapshot-deletes-what-follows': ['entries-behind-snapshot-stay', 'truncates-conflicts-only'],
  'catches-up-with-next-write': ['lagging-follower-brought-back', 'snapshot-sent'],
  'snapshot-is-a-number': ['snapshot-brings-state', 'snapshots-are-whole'],
};

/** Faults that show the mistake, the exit code of the run, and words of its report that name the mistake. */
const visible: Partial<
  Record<keyof typeof mistakes, readonly [faults: string, code: number, words: RegExp]>
> = {
  'speaks-in-later-term': ['partition', 1, /led term \d+ with no votes but those of/],
  'applies-from-zero': ['snapshot,kill', 1, /index out of range \[-\d+\]/],
  'applies-twice': ['snapshot', 1, /apply\s+out\s+of\s+order/],
  // The line that sends while it holds the lock.
  'applies-with-lock': ['snapshot', 2, /\[chan send\] raft1\/raft\.go:147\b/],
};

test('every mistake is looked for', () => {
  expect(Object.keys({ ...askable, ...visible }).toSorted()).toEqual(Object.keys(mistakes).toSorted());
});

describe.each(Object.entries(askable))('%s', (name, [question, rule]) => {
  testWithGo('is named by rules', async () => {
    const folder = await lay(join(directory, name), { mistake: name as keyof typeof mistakes });
    const { code, stdout } = await raftLab('rules', '--course', folder, '--only', question, '--json');
    const { answers } = JSON.parse(stdout) as { readonly answers: readonly { readonly rule: string }[] };
    expect({ code, answers }).toMatchObject({ code: 1, answers: [{ outcome: 'broken', rule }] });
  });
});

describe.each(Object.entries(visible))('%s', (name, [faults, code, words]) => {
  testWithGo('is named by a run', async () => {
    const folder = await lay(join(directory, name), { mistake: name as keyof typeof mistakes });
    const ended = await runUntil(code, '--course', folder, '--nemesis', faults, '--time', '20');
    expect(ended).toMatchObject({ code, stdout: expect.stringMatching(words) });
  });
});

testWithGo('entries that are applied twice are a note where the course’s tester ignores them', async () => {
  const folder = await lay(join(directory, 'twice-in-2021'), { form: 2021, mistake: 'applies-twice' });
  const ended = await runUntil(0, '--course', folder, '--nemesis', 'snapshot', '--time', '5');
  expect(ended).toMatchObject({ code: 0, stdout: expect.stringMatching(/applyCh\s+delivered\s+entry/) });
});
