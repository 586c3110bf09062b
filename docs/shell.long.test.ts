/**
 * Runs the shell commands of the pages as a reader would, in a copy of the checkout. Ctrl-C ends each of them after
 * a few seconds, when a wrong command has been refused.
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

const home = join(import.meta.dirname, '..');
const beginSeconds = 8;
const endSeconds = 180;
const endedByCtrlC = 124;
/** Verdicts of every kind. The other exit codes are errors of the lab or of the command. */
const verdicts = [0, 1, 2, 3];

/** Commands that another test runs to their end, or that take more than this machine. */
const runElsewhere: Readonly<Record<string, RegExp>> = {
  'examples/released.long.test.ts': /^make released /,
  'examples/own-api.long.test.ts': / --speaks |^go build /,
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
    ...{ file: fence.file, line: fence.line },
    commands: commandsIn(fence).filter((command) => !isRunElsewhere(command)),
  }))
  .filter(({ commands }) => commands.length > 0);
/** The commands of the README and the course are on pages in two languages. */
const distinct = [
  ...new Map(fences.toReversed().map((fence) => [fence.commands.join('\n'), fence])).values(),
].toReversed();
const isOfQueue = ({ commands }: (typeof fences)[number]) =>
  commands.some((each) => each.includes('--queue'));

function isRunElsewhere(command: string): boolean {
  return Object.values(runElsewhere).some((pattern) => pattern.test(command));
}

const node = `exec python3 ${join(home, 'examples/python/node.py')}`;
/** A history from elsewhere, and a small test that somebody was given. */
const history = [
  { process: 0, type: 'invoke', f: 'write', value: 1 },
  { process: 0, type: 'ok', f: 'write', value: 1 },
];
const smallTest = {
  ...{ format: 'raft-lab small test', version: 1, mistake: 'answers', seen: 'stale read on key x' },
  ...{ voters: 3, snapshotEntries: 8, steps: [{ do: 'write', key: 'x' }] },
};

let checkout: string;
/** The folder of the reader's node and class. */
let own: string;

beforeAll(async () => {
  checkout = mkdtempSync(join(tmpdir(), 'raft-lab-shell-'));
  own = join(checkout, 'own');
  const leftOut = ['node_modules', 'dist', 'store', '.cache', '.git'];
  const filter = (source: string) => !leftOut.includes(basename(source));
  // With its times, by which make sees that everything is installed.
  cpSync(home, checkout, { recursive: true, preserveTimestamps: true, filter });
  for (const folder of ['node_modules', '.cache']) symlinkSync(join(home, folder), join(checkout, folder));
  for (const place of [checkout, own]) {
    cpSync(join(home, 'examples/python'), join(place, 'submissions/ann'), { recursive: true });
    cpSync(join(home, 'lab/grade/rubric/default'), place, { recursive: true });
    renameSync(join(place, 'rubric.yaml'), join(place, 'my-rubric.yaml'));
  }
  program(join(own, 'node'), node);
  writeFileSync(
    join(checkout, 'history.jsonl'),
    history.map((event) => `${JSON.stringify(event)}\n`).join(''),
  );
  writeFileSync(join(checkout, 'my-bug.json'), JSON.stringify(smallTest));
  await writeSolution(join(own, '6.5840'));
  cpSync(join(home, 'examples/tinykv'), join(own, 'tinykv'), { recursive: true });
  // Stands for a desktop: it only checks that the opened file exists.
  program(join(own, 'xdg-open'), 'test -e "$1"');
});
// One of the pages makes a folder of that name.
beforeEach(() => {
  for (const myNode of [join(checkout, 'my-node'), join(own, 'my-node')]) {
    rmSync(myNode, { recursive: true, force: true });
    program(myNode, node);
  }
});
afterAll(() => rmSync(checkout, { recursive: true, force: true }));

function program(path: string, line: string): void {
  writeFileSync(path, `#!/bin/sh\n${line}\n`);
  chmodSync(path, 0o755);
}

/** Runs the commands one after another; `cd` holds for the later ones. */
function follow(commands: readonly string[], settings: NodeJS.ProcessEnv = {}): void {
  let cwd = commands.some((command) => /^(?:make|\.\/raft-lab) /.test(command)) ? checkout : own;
  const words = { ...process.env, PATH: `${own}:${process.env.PATH}`, ...settings };
  for (const command of commands) {
    if (command.startsWith('cd ')) {
      cwd = join(cwd, command.slice('cd '.length));
      continue;
    }
    // For a reader who begins, the folder does not exist yet.
    const [, made] = /raft-lab new \S+ (\S+)/.exec(command) ?? [];
    if (made !== undefined) rmSync(join(cwd, made), { recursive: true, force: true });
    const args = ['--signal=INT', `--kill-after=${endSeconds}`, String(beginSeconds), 'bash', '-c', command];
    const env = command.includes('~/') ? { ...words, HOME: own } : words;
    const { status, stdout, stderr } = spawnSync('timeout', args, { cwd, encoding: 'utf8', env });
    const fine = [endedByCtrlC, ...(command.startsWith('make ') ? [0] : verdicts)];
    if (!fine.includes(status ?? -1))
      throw new Error(`${command}\nended with ${status} and said:\n${stdout}\n${stderr}`);
  }
}

const limitMs = (commands: readonly string[]) => commands.length * (beginSeconds + endSeconds) * 1_000;

const hasPython = spawnSync('python3', ['--version']).status === 0;
if (!hasPython)
  process.stderr.write("SKIPPED: the pages' commands were not run, since their nodes need python3.\n");

(hasPython ? describe : describe.skip)('as their reader would', () => {
  for (const { file, line, commands } of distinct.filter((fence) => !isOfQueue(fence)))
    test(`${file}:${line}: ${commands[0]}`, () => follow(commands), limitMs(commands));
});

describeWithRedis('with a queue', () => {
  for (const { file, line, commands } of distinct.filter(isOfQueue)) {
    const run = async () => {
      await using redis = await RedisServer.start();
      const ours = commands.filter((command) => !command.startsWith('export '));
      follow(
        ours.map((command) => command.replace(/redis:\S+/, redis.url)),
        { RAFT_LAB_REDIS_PASSWORD: password },
      );
    };
    test(`${file}:${line}: ${commands[0]}`, run, limitMs(commands));
  }
});

test('the commands left out here have tests of their own', () => {
  for (const file of Object.keys(runElsewhere))
    expect([file, existsSync(join(home, file))]).toEqual([file, true]);
});
