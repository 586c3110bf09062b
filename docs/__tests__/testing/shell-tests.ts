/** Shared by `shell.system.test.ts` and `shell.soak.test.ts`. */
import { spawnSync } from 'node:child_process';
import { chmodSync, cpSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, test } from '@jest/globals';
import { writeSolution } from '../../../examples/mit/write-solution.ts';
import { commandCellsIn, commandsIn, fencesIn } from './markdown.ts';

export const home = join(import.meta.dirname, '../../..');
const finishWithinSeconds = 600;
const killAfterSeconds = 60;

/** Flags that are appended to a command that would take minutes. The first match applies. */
const shortenedBy: readonly (readonly [RegExp, string])[] = [
  [/ --stage search\b/, '--for 2s'],
  [/ verify (?:~\S+|--cmd \S+)(?: --stage conformance)?$/, '--only one-vote'],
  [/ grade .* --share /, '--rubric my-rubric.yaml'],
];

/** The first match applies. Every other command must exit with 0. */
const results: readonly (readonly [RegExp, { readonly status: number; readonly output: RegExp }])[] = [
  [/ new .* verify /, { status: 3, output: /^\? part 1\.1a /m }],
  [/ --expected-failures /, { status: 0, output: /^PASS .* 1 expected failure/m }],
  [/ verify /, { status: 0, output: /^PASS /m }],
  [/ grade .* --out grades\b/, { status: 0, output: /\b7 of 7\b/ }],
];

/**
 * Patterns of the commands that this test skips, keyed by the file that runs them instead. Some of these
 * commands need extra infrastructure, such as Slurm or a container engine.
 */
export const runElsewhere: Readonly<Record<string, RegExp>> = {
  '.ci/run': /^make test$/,
  'examples/released.system.test.ts': /^make released /,
  'examples/own-api.system.test.ts': / --adapter |^go build /,
  'lab/cli/installed.system.test.ts': /^npm install --save-dev "\$LAB" |^npx jest$|raft-lab playground\b/,
  'lab/cli/former/go-test.sim.test.ts': / --stage course-tests /,
  'lab/cli/ordinary-user-jepsen.system.test.ts': /^make jepsen$/,
  'lab/cli/queue.system.test.ts': / --queue |_REDIS_PASSWORD=/,
  'lab/cli/serve.system.test.ts': /raft-lab serve$/,
  'lab/cli/play.browser.system.test.ts': / --open$/,
  'lab/cli/shrink.system.test.ts': / --shrink$/,
  'docs/__tests__/tutorial.system.test.ts': /^\.\.\/raft-lab verify/,
  'lab/cli/slurm.system.test.ts': / --slurm /,
  'lab/grade/outputs/outputs.test.ts': /\/autograder\//,
  'lab/cli/command-in-image.system.test.ts': / --image /,
};

/** A part cannot be shortened, and each further folder of course code needs its own builds. */
export const isQuick = (command: string): boolean => !/ --part |~\/(?:tinykv|6\.5840)$/.test(command);

const pages = [
  '../README.md',
  ...readdirSync(join(home, 'docs'), { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith('.md') && !file.startsWith('.vitepress'),
  ),
];
const fences = [...pages.flatMap(fencesIn), ...commandCellsIn('../README.md')]
  .filter(({ language }) => language === 'sh')
  .map((fence) => ({
    file: fence.file,
    line: fence.line,
    commands: commandsIn(fence).filter((command) => !isRunElsewhere(command)),
  }))
  .filter(({ commands }) => commands.length > 0);
/**
 * The code blocks without duplicates. The README and the guides show the same commands in English and in
 * Chinese.
 */
export const distinct = [
  ...new Map(fences.toReversed().map((fence) => [fence.commands.join('\n'), fence])).values(),
].toReversed();

export const isInReadme = ({ file }: (typeof fences)[number]) => file.endsWith('README.md');

function isRunElsewhere(command: string): boolean {
  return Object.values(runElsewhere).some((pattern) => pattern.test(command));
}

const node = `exec python3 ${join(home, 'examples/python/node.py')}`;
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
/**
 * The folder in which a reader of the docs works. It contains the reader's own node, and student
 * submissions to grade.
 */
let readerFolder: string;
/** An instructor's copy of the course has the course's tests, which `--skeleton` requires. */
let instructorFolder: string;

beforeAll(async () => {
  checkout = mkdtempSync(join(tmpdir(), 'raft-lab-shell-'));
  readerFolder = join(checkout, 'own');
  instructorFolder = join(checkout, 'instructor');
  const leftOut = ['node_modules', 'dist', 'store', '.cache', '.git'];
  const filter = (source: string) => !leftOut.includes(basename(source));
  // Preserves timestamps, so that make considers everything installed.
  cpSync(home, checkout, { recursive: true, preserveTimestamps: true, filter });
  for (const folder of ['node_modules', '.cache']) symlinkSync(join(home, folder), join(checkout, folder));
  for (const parent of [checkout, readerFolder]) {
    cpSync(join(home, 'examples/python'), join(parent, 'submissions/ann'), { recursive: true });
    writeFileSync(join(parent, 'my-rubric.yaml'), JSON.stringify(rubric));
    writeFileSync(join(parent, 'overrides.yaml'), 'submissions:\n');
    writeScript(join(parent, 'my-node'), node);
  }
  writeFileSync(join(checkout, 'my-bug.json'), JSON.stringify(reproducer));
  await writeSolution(join(readerFolder, '6.5840'));
  const skeleton = join(instructorFolder, '6.5840');
  await writeSolution(skeleton, { year: 2018 });
  cpSync(join(home, 'lab/raftgo/go-test/testdata/one-process'), join(skeleton, 'src'), { recursive: true });
  cpSync(join(home, 'examples/tinykv'), join(readerFolder, 'tinykv'), { recursive: true });
});
beforeEach(() => rmSync(join(checkout, 'store'), { recursive: true, force: true }));
afterAll(() => rmSync(checkout, { recursive: true, force: true }));

function writeScript(path: string, line: string): void {
  writeFileSync(path, `#!/bin/sh\n${line}\n`);
  chmodSync(path, 0o755);
}

/** Runs the commands in order. A `cd` applies to the commands after it. */
function runCommands(commands: readonly string[]): void {
  let cwd = commands.some((command) => /^(?:make|\.\/raft-lab) /.test(command)) ? checkout : readerFolder;
  for (const command of commands) {
    if (command.startsWith('cd ')) {
      cwd = join(cwd, command.slice('cd '.length));
      continue;
    }
    // `raft-lab new` expects that its folder does not exist yet.
    const [, made] = /raft-lab new \S+ (\S+)/.exec(command) ?? [];
    if (made !== undefined) rmSync(join(cwd, made), { recursive: true, force: true });
    const [, flags = ''] = shortenedBy.find(([pattern]) => pattern.test(command)) ?? [];
    const userFolder = command.includes(' --skeleton ') ? instructorFolder : readerFolder;
    // Another HOME would lose Go's build cache.
    const line = `exec 2>&1; ${command.replaceAll('~/', `${userFolder}/`)} ${flags}`;
    const args = [
      '--signal=INT',
      `--kill-after=${killAfterSeconds}`,
      String(finishWithinSeconds),
      'bash',
      '-c',
      line,
    ];
    const { status, stdout } = spawnSync('timeout', args, { cwd, encoding: 'utf8' });
    const [, expected = { status: 0, output: /^/ }] =
      results.find(([pattern]) => pattern.test(command)) ?? [];
    if (status !== expected.status || !expected.output.test(stdout))
      throw new Error(
        `${command} ${flags}\nmust exit with ${expected.status} and print ${expected.output}, but exited with ${status} and printed:\n${stdout}`,
      );
  }
}

const limitMs = (commands: readonly string[]) =>
  commands.length * (finishWithinSeconds + killAfterSeconds) * 1_000;

const hasPython = spawnSync('python3', ['--version']).status === 0;
if (!hasPython)
  process.stderr.write("SKIPPED: the pages' commands were not run, since their nodes need python3.\n");

export function testCommands(blocks: typeof fences): void {
  (hasPython ? describe : describe.skip)('commands in the docs', () => {
    for (const { file, line, commands } of blocks.filter((block) => block.commands.length > 0))
      test(`${file}:${line}: ${commands[0]}`, () => runCommands(commands), limitMs(commands));
  });
}
