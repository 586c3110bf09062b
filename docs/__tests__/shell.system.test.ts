/**
 * Runs the commands in the docs as a reader would, in a copy of the checkout. Each command runs to
 * its end, and must give the result that its page describes.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, test } from '@jest/globals';
import { writeSolution } from '../../examples/mit/write-solution.ts';
import { labRoot } from '../../lab/support/lab-root.ts';
import { type ShellCommand, type Walkthrough, walkthroughs } from './testing/walkthroughs.ts';
import { runsAll } from '../../lab/support/testing/sampled.ts';

const finishWithinSeconds = 600;
const killAfterSeconds = 60;

/** A flag that is set on a command that would take minutes. The first match applies. */
const shortenedBy: readonly (readonly [command: RegExp, flag: string, value?: string])[] = [
  [/(?<!--(?:mutant|cmd) .*) --stage search\b/, '--for', '2s'],
  [/ verify (?:~\S+|--cmd \S+|--mutant votes-twice)(?: --stage conformance)?$/, '--only', 'one-vote'],
  [/raft-lab (?:test|replay \S+\.scenario) .*--mutant /, '--no-shrink'],
  [/ grade .* --share /, '--rubric', 'my-rubric.yaml'],
];

/** Replaces the flag if the command has it, because the lab rejects a repeated one. */
function shorten(command: string): string {
  const [, flag, value] = shortenedBy.find(([pattern]) => pattern.test(command)) ?? [];
  if (flag === undefined) return command;
  if (value === undefined) return `${command.replace(` ${flag}`, '')} ${flag}`;
  return `${command.replace(new RegExp(` ${flag} \\S+`), '')} ${flag} ${value}`;
}

const node = `exec python3 ${join(labRoot, 'examples/python/node.py')}`;
/** Input files that the docs assume: a rubric, and a reproducer. */
const rubric = {
  version: 1,
  title: 'Raft',
  parts: [
    {
      name: 'election',
      description: 'Elections',
      items: [{ name: 'votes', points: 7, description: 'One vote per term', rules: ['one-vote'] }],
    },
  ],
};
const reproducer = {
  format: 'raft-lab small test',
  version: 1,
  mistake: 'answers',
  seen: 'stale read on key x',
  voters: 3,
  snapshotEntries: 8,
  steps: [{ do: 'write', key: 'x' }],
};

let checkout: string;
/** What the checkout contains before a reader adds to it. */
let givenFiles: readonly string[];
/** Stands for the reader's home folder. */
let readerFolder: string;
/** An instructor's copy of the course has the course's tests, which `--skeleton` requires. */
let instructorFolder: string;
/** Where an instructor follows the guides of the section Teach. */
let courseFolder: string;

beforeAll(async () => {
  checkout = mkdtempSync(join(tmpdir(), 'raft-lab-shell-'));
  readerFolder = join(checkout, 'own');
  instructorFolder = join(checkout, 'instructor');
  courseFolder = join(readerFolder, 'course');
  const leftOut = ['node_modules', 'dist', 'store', '.cache', '.git'];
  // What a developer has left from following a guide would be in the way of that guide.
  const leftOver = join(labRoot, 'my-raft');
  const filter = (source: string) => !leftOut.includes(basename(source)) && source !== leftOver;
  // Preserves timestamps, so that make considers everything installed.
  cpSync(labRoot, checkout, { recursive: true, preserveTimestamps: true, filter });
  for (const folder of ['node_modules', '.cache']) symlinkSync(join(labRoot, folder), join(checkout, folder));
  writeFileSync(join(checkout, 'my-node'), `#!/bin/sh\n${node}\n`, { mode: 0o755 });
  writeFileSync(join(checkout, 'my-bug.json'), JSON.stringify(reproducer));
  await writeSolution(join(readerFolder, '6.5840'));
  const skeleton = join(instructorFolder, '6.5840');
  await writeSolution(skeleton, { year: 2018 });
  cpSync(join(labRoot, 'lab/teach/raftgo/go-test/testdata/one-process'), join(skeleton, 'src'), {
    recursive: true,
  });
  cpSync(join(labRoot, 'examples/tinykv'), join(readerFolder, 'tinykv'), { recursive: true });
  symlinkSync(checkout, join(readerFolder, 'raft-lab'));
  givenFiles = readdirSync(checkout);
});
beforeEach(() => {
  for (const name of readdirSync(checkout))
    if (!givenFiles.includes(name)) rmSync(join(checkout, name), { recursive: true });
  rmSync(courseFolder, { recursive: true, force: true });
  cpSync(join(labRoot, 'examples/python'), join(courseFolder, 'submissions/ann'), { recursive: true });
  writeFileSync(join(courseFolder, 'my-rubric.yaml'), JSON.stringify(rubric));
});
afterAll(() => rmSync(checkout, { recursive: true, force: true }));

/** A `cd` applies to the actions after it. */
function follow({ page, actions }: Walkthrough): void {
  let cwd = page.startsWith('teach/') ? courseFolder : checkout;
  for (const action of actions)
    if ('file' in action) {
      mkdirSync(dirname(join(cwd, action.file)), { recursive: true });
      writeFileSync(join(cwd, action.file), `${action.text}\n`);
    } else if (action.command.startsWith('cd '))
      cwd = resolve(cwd, action.command.slice('cd '.length).replace('~', readerFolder));
    else run(action, cwd);
}

function run({ command, ...expected }: ShellCommand, cwd: string): void {
  const shortened = shorten(command);
  const userFolder = command.includes(' --skeleton ') ? instructorFolder : readerFolder;
  // Another HOME would lose Go's build cache.
  const line = `exec 2>&1; PATH=$PATH:${checkout}; ${shortened.replaceAll('~/', `${userFolder}/`)}`;
  const limit = ['--signal=INT', `--kill-after=${killAfterSeconds}`, String(finishWithinSeconds)];
  const { status, stdout } = spawnSync('timeout', [...limit, 'bash', '-c', line], { cwd, encoding: 'utf8' });
  if (status !== expected.status || !expected.output.test(stdout))
    throw new Error(
      `${shortened}\nmust exit with ${expected.status} and print ${expected.output}, but exited with ${status} and printed:\n${stdout}`,
    );
}

const limitMs = ({ actions }: Walkthrough) =>
  actions.length * (finishWithinSeconds + killAfterSeconds) * 1_000;

const hasPython = spawnSync('python3', ['--version']).status === 0;
if (!hasPython)
  process.stderr.write("SKIPPED: the pages' commands were not run, since their nodes need python3.\n");

const firstPages = /^(?:\.\.\/README|start\/|teach\/(?:README|hand-out))/;
/**
 * Commands that start real nodes, shrink a run, build course code or grade a class.
 */
const slow = /^make |raft-lab test | --cmd | --stage search |~\/(?!course|raft-lab)| grade (?!.*--list)/;

(hasPython ? describe : describe.skip)('commands in the docs', () => {
  for (const each of walkthroughs(
    (command, page) => runsAll || (firstPages.test(page) && !slow.test(command)),
  ))
    test(`${each.page} can be followed`, () => follow(each), limitMs(each));
});
