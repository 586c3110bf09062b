/**
 * Runs the shell commands in the docs as a reader would, in a copy of the checkout. Each command is
 * interrupted with SIGINT after a few seconds, which is long enough for an invalid command to be rejected.
 */
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { writeSolution } from '../examples/mit/write-solution.ts';
import { password, RedisServer } from '../lab/grade/queue/testdata/redis-server.ts';
import { describeWithRedis } from '../lab/grade/queue/testdata/with-redis.ts';
import { commandCellsIn, commandsIn, fencesIn } from './testing/markdown.ts';
import { isNightly, sample } from '../lab/support/testing/nightly.ts';

const home = join(import.meta.dirname, '..');
const interruptAfterSeconds = isNightly ? 8 : 4;
/** The time for a command whose output file a later command needs. */
const finishWithinSeconds = 180;
const killAfterSeconds = 180;
const interruptedExitCode = 124;
/** The exit codes that report a verdict. All other codes mean an error in the lab or in the command. */
const verdicts = [0, 1, 2, 3];

/**
 * Patterns of the commands that this test skips, keyed by the file that runs them instead. Some of these
 * commands need extra infrastructure, such as Slurm or a container engine.
 */
const runElsewhere: Readonly<Record<string, RegExp>> = {
  '.ci/run': /^make test$/,
  'examples/released.long.test.ts': /^make released /,
  'examples/own-api.long.test.ts': / --adapter |^go build /,
  'lab/cli/installed.long.test.ts':
    /^npm install --save-dev "\$LAB" |^npx raft-lab-exec |raft-lab playground\b/,
  'lab/cli/go-test.long.test.ts': / --go-test /,
  'docs/course.long.test.ts': /^\.\.\/raft-lab verify/,
  'lab/cli/slurm.long.test.ts': / --slurm /,
  'lab/grade/outputs/outputs.test.ts': /\/autograder\//,
  'lab/cli/command-in-image.long.test.ts': / --image /,
};

const pages = [
  '../README.md',
  ...readdirSync(import.meta.dirname, { recursive: true, encoding: 'utf8' }).filter(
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
 * The code blocks without duplicates. The README and the course show the same commands in English and in
 * Chinese.
 */
const distinct = [
  ...new Map(fences.toReversed().map((fence) => [fence.commands.join('\n'), fence])).values(),
].toReversed();
const usesQueue = ({ commands }: (typeof fences)[number]) =>
  commands.some((each) => each.includes('--queue'));

/** Only the nightly run tries the commands of the reference pages too. */
const isInGuide = ({ file }: (typeof fences)[number]) =>
  /(README|students|instructors|engineers)\.md$/.test(file);

function isRunElsewhere(command: string): boolean {
  return Object.values(runElsewhere).some((pattern) => pattern.test(command));
}

const node = `exec python3 ${join(home, 'examples/python/node.py')}`;
/** Input files that the docs assume: a stored run, and a reproducer. */
const finishedRun = join(home, 'compat/testdata/6d462f2c/runs/reference-messages');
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

beforeAll(async () => {
  checkout = mkdtempSync(join(tmpdir(), 'raft-lab-shell-'));
  readerFolder = join(checkout, 'own');
  const leftOut = ['node_modules', 'dist', 'store', '.cache', '.git'];
  const filter = (source: string) => !leftOut.includes(basename(source));
  // Preserves timestamps, so that make considers everything installed.
  cpSync(home, checkout, { recursive: true, preserveTimestamps: true, filter });
  for (const folder of ['node_modules', '.cache']) symlinkSync(join(home, folder), join(checkout, folder));
  for (const parent of [checkout, readerFolder]) {
    cpSync(join(home, 'examples/python'), join(parent, 'submissions/ann'), { recursive: true });
    cpSync(join(home, 'lab/grade/rubric/default'), parent, { recursive: true });
    renameSync(join(parent, 'rubric.yaml'), join(parent, 'my-rubric.yaml'));
    writeFileSync(join(parent, 'overrides.yaml'), 'submissions:\n');
    writeScript(join(parent, 'my-node'), node);
  }
  writeFileSync(join(checkout, 'my-bug.json'), JSON.stringify(reproducer));
  await writeSolution(join(readerFolder, '6.5840'));
  cpSync(join(home, 'examples/tinykv'), join(readerFolder, 'tinykv'), { recursive: true });
  // A fake for the desktop's file opener, which only checks that the file exists.
  writeScript(join(readerFolder, 'xdg-open'), 'test -e "$1"');
});
// Each block starts with one finished run in `store`, so it does not depend on the moment at which an earlier
// block was interrupted.
beforeEach(() => {
  const store = join(checkout, 'store');
  rmSync(store, { recursive: true, force: true });
  cpSync(finishedRun, join(store, 'finished'), { recursive: true });
  symlinkSync('finished', join(store, 'latest'));
});
afterAll(() => rmSync(checkout, { recursive: true, force: true }));

function writeScript(path: string, line: string): void {
  writeFileSync(path, `#!/bin/sh\n${line}\n`);
  chmodSync(path, 0o755);
}

/**
 * Runs the commands in order. A `cd` applies to the commands after it. A command may be rejected because an
 * earlier one was interrupted before it wrote a file. In that case, all of them run again with time to finish.
 */
function runCommands(commands: readonly string[], settings = {}, seconds = interruptAfterSeconds): void {
  let wasInterrupted = false;
  let cwd = commands.some((command) => /^(?:make|\.\/raft-lab) /.test(command)) ? checkout : readerFolder;
  const baseEnv = { ...process.env, PATH: `${readerFolder}:${process.env.PATH}`, ...settings };
  for (const command of commands) {
    if (command.startsWith('cd ')) {
      cwd = join(cwd, command.slice('cd '.length));
      continue;
    }
    // `raft-lab new` expects that its folder does not exist yet.
    const [, made] = /raft-lab new \S+ (\S+)/.exec(command) ?? [];
    if (made !== undefined) rmSync(join(cwd, made), { recursive: true, force: true });
    const args = ['--signal=INT', `--kill-after=${killAfterSeconds}`, String(seconds), 'bash', '-c', command];
    const env = command.includes('~/') ? { ...baseEnv, HOME: readerFolder } : baseEnv;
    const { status, stdout, stderr } = spawnSync('timeout', args, { cwd, encoding: 'utf8', env });
    const acceptedExitCodes = [interruptedExitCode, ...(command.startsWith('make ') ? [0] : verdicts)];
    if (!acceptedExitCodes.includes(status ?? -1)) {
      if (!wasInterrupted || seconds === finishWithinSeconds)
        throw new Error(`${command}\nexited with ${status} and printed:\n${stdout}\n${stderr}`);
      runCommands(commands, settings, finishWithinSeconds);
      return;
    }
    wasInterrupted ||= status === interruptedExitCode;
  }
}

const limitMs = (commands: readonly string[]) =>
  commands.length * (finishWithinSeconds + killAfterSeconds) * 1_000;

const hasPython = spawnSync('python3', ['--version']).status === 0;
if (!hasPython)
  process.stderr.write("SKIPPED: the pages' commands were not run, since their nodes need python3.\n");

(hasPython ? describe : describe.skip)('commands in the docs', () => {
  for (const { file, line, commands } of sample(
    distinct.filter((fence) => !usesQueue(fence)),
    isInGuide,
  ))
    test(`${file}:${line}: ${commands[0]}`, () => runCommands(commands), limitMs(commands));
});

describeWithRedis('with a queue', () => {
  for (const { file, line, commands } of distinct.filter(usesQueue)) {
    const run = async () => {
      await using redis = await RedisServer.start();
      const ours = commands.filter((command) => !command.startsWith('export '));
      runCommands(
        ours.map((command) => command.replace(/redis:\S+/, redis.url)),
        { RAFT_LAB_REDIS_PASSWORD: password },
      );
    };
    test(`${file}:${line}: ${commands[0]}`, run, limitMs(commands));
  }
});

test('the test files that cover the skipped commands exist', () => {
  for (const file of Object.keys(runElsewhere))
    expect([file, existsSync(join(home, file))]).toEqual([file, true]);
});
