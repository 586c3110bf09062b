/**
 * Follows the course as a student does, in every language: creates a starter, verifies it, applies the solution
 * from `examples/solved`, and runs the commands of the labs. The commands are read from the pages. Except in the
 * nightly run, Python runs some of the labs, and the other languages only the first command.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { inconclusiveExitCode } from '../lab/cli/exit-codes.ts';
import { defaultRubric, readRubric } from '../lab/grade/rubric/read-rubric.ts';
import { retryIf, retryTest } from '../lab/support/testing/retry-test.ts';
import { matches, stepsIn } from './testing/console.ts';
import { commandsIn, fencesIn } from './testing/markdown.ts';
import { isNightly, sample } from '../lab/support/testing/nightly.ts';

const home = join(import.meta.dirname, '..');
const attemptsMax = 3;

const shellBlocksIn = (page: string): string[][] =>
  fencesIn(page)
    .filter(({ language }) => language === 'sh')
    .map(commandsIn);

/** The commands of the student guide that create a node and test it for the first time. */
const firstSteps = shellBlocksIn('students.md').find(([first]) => first?.includes(' new ')) ?? [];
const [create = '', changeFolder = '', firstRun = ''] = firstSteps;

const labs = globSync('course/[0-9]*.md', { cwd: import.meta.dirname })
  .toSorted()
  .map((page) => ({
    commands: shellBlocksIn(page).flat(),
    examples: fencesIn(page)
      .filter(({ marks }) => marks.includes('lab'))
      .flatMap(({ text }) => stepsIn(text)),
  }));
/** The patches in `examples/solved` solve this many labs. */
const solvedLabs = 4;
const solvedCommands = labs.slice(0, solvedLabs).flatMap(({ commands }) => commands);
const laterCommands = labs.slice(solvedLabs).flatMap(({ commands }) => commands);

const compilers: Readonly<Record<string, string>> = {
  go: 'go',
  java: 'javac',
  python: 'python3',
  rust: 'cargo',
};
const languages = readdirSync(join(home, 'examples/starters')).toSorted();
const installed = languages.filter(
  (language) => spawnSync('sh', ['-c', `command -v ${compilers[language] ?? 'true'}`]).status === 0,
);
for (const language of languages.filter((each) => !installed.includes(each)))
  process.stderr.write(`SKIPPED: the course in ${language} needs ${compilers[language]}.\n`);

/** Lab 3 includes these test cases, but only this command stores all their results. */
const crashTest = '../raft-lab verify --stage crash-points';

/** Stands for the checkout. Each node gets a folder in it, as in the guide. */
const checkout = mkdtempSync(join(tmpdir(), 'raft-lab-student-'));
symlinkSync(join(home, 'raft-lab'), join(checkout, 'raft-lab'));
afterAll(() => rmSync(checkout, { recursive: true, force: true }));

function run(command: string, cwd: string) {
  const env = { ...process.env, RAFT_LAB_COMMAND: undefined };
  const { status, stdout, stderr } = spawnSync('sh', ['-ec', command], { cwd, encoding: 'utf8', env });
  return { status, stdout, stderr };
}

interface Verification {
  readonly exitCode: number;
  readonly stages: readonly {
    readonly outcome: string;
    readonly failed?: string;
    readonly notTested?: unknown;
  }[];
  readonly failure?: unknown;
}

/** Runs a `verify` command with `--json`. Retries if there is no verdict, which can happen on a busy machine. */
function verify(command: string, cwd: string): Promise<Verification> {
  return retryTest(attemptsMax, () => {
    const { status, stdout, stderr } = run(`${command} --json`, cwd);
    if (stdout === '') throw new Error(`exit code ${status}\n${stderr}`);
    const result = JSON.parse(stdout) as Verification;
    const outcomes = result.stages.map(({ outcome }) => outcome);
    retryIf(outcomes.includes('inconclusive') && !outcomes.includes('failed'), `inconclusive\n${stdout}`);
    expect(status).toBe(result.exitCode);
    return result;
  });
}

/** The crash-point test cases that apply to a node without snapshots and membership changes. */
const crashCases = [
  ...['crash-in-first-start', 'crash-in-vote', 'crash-in-append', 'crash-in-truncation', 'kill-before-flush'],
  ...['one-write-fails', 'one-write-fails-part-way', 'one-write-is-short', 'one-flush-fails'],
];

async function expectPass(command: string, cwd: string): Promise<void> {
  const { exitCode, stages, failure } = await verify(command, cwd);
  expect(failure).toBeUndefined();
  expect(stages.filter(({ outcome }) => outcome !== 'passed')).toEqual([]);
  expect(exitCode).toBe(0);
  const notTested = JSON.stringify(stages.map((stage) => stage.notTested));
  expect(crashCases.filter((name) => notTested.includes(name))).toEqual([]);
  if (command !== crashTest) return;
  // The stage also passes if some of its test cases were skipped.
  const { answers } = JSON.parse(readFileSync(join(cwd, 'store/crash-points/rules.json'), 'utf8')) as {
    readonly answers: readonly { readonly name: string; readonly outcome: string }[];
  };
  const passed = answers.filter(({ outcome }) => outcome === 'kept').map(({ name }) => name);
  expect(passed).toEqual(expect.arrayContaining(crashCases));
}

test('the guide has the first steps, and each of the six labs has a command and an example bug', () => {
  expect(firstSteps).toHaveLength(3);
  expect(labs.map(({ examples }) => examples.length)).toEqual([1, 1, 1, 1, 1, 1]);
  expect(labs.filter(({ commands }) => commands.length === 0)).toEqual([]);
});

for (const language of languages) {
  (installed.includes(language) ? describe : describe.skip)(`in ${language}`, () => {
    const folder = join(checkout, changeFolder.replace(/^cd /, ''));
    const isComplete = isNightly || language === 'python';
    let created: ReturnType<typeof run>;
    beforeAll(() => void (created = run(create.replace('python', language), checkout)));
    afterAll(() => rmSync(folder, { recursive: true, force: true }));

    test('the output of new and the README of the starter have the commands of the guide', () => {
      expect(created).toMatchObject({ status: 0, stderr: '' });
      expect(created.stdout.match(/(?<=^ {2}).*/gm)).toEqual([changeFolder, firstRun]);
      expect(readFileSync(join(folder, 'README.md'), 'utf8')).toContain(`\n${firstRun} `);
    });

    if (isComplete)
      test.each(sample([firstRun, ...solvedCommands.slice(0, 1)], 1))(
        'the starter has no leader for %s',
        async (command) => {
          const { exitCode, stages } = await verify(command, folder);
          expect(stages).toMatchObject([{ failed: 'one-leader' }]);
          expect(exitCode).toBe(1);
        },
      );

    describe('the solution', () => {
      beforeAll(() => {
        const patch = join(home, `examples/solved/${language}.patch`);
        expect(run(`git apply '${patch}'`, folder)).toMatchObject({ status: 0, stderr: '' });
      });

      const parts = isComplete ? / (?:election|persistence)$/ : / contract$/;
      for (const command of sample(solvedCommands, (each) => parts.test(each)))
        test(`passes ${command}`, () => expectPass(command, folder));

      if (isNightly) test('passes every crash point', () => expectPass(crashTest, folder));

      for (const command of isComplete ? sample(laterCommands, 1) : [])
        test(`lacks the feature for ${command}`, async () => {
          const { exitCode, stages } = await verify(command, folder);
          expect(stages.at(-1)).toMatchObject({ outcome: 'skipped' });
          expect(exitCode).toBe(inconclusiveExitCode);
        });
    });
  });
}

if (installed.includes('python'))
  describe('the complete Python node', () => {
    const folder = join(checkout, 'complete');
    beforeAll(() => cpSync(join(home, 'examples/python'), folder, { recursive: true }));
    test.each(sample(laterCommands, 1))('passes %s', (command) => expectPass(command, folder));
  });

const rubric = await readRubric(defaultRubric);
const flagValue = (flag: string, command: string): string | undefined =>
  new RegExp(` ${flag} (\\S+)`).exec(command)?.[1];

/** Returns the names of the conformance test cases that a command with `--part` runs. */
function casesOf(command: string): string[] {
  const names = flagValue('--part', command)?.split(',') ?? [];
  return rubric.parts
    .filter(({ name }) => names.includes(name))
    .flatMap(({ items }) => items.flatMap((item) => (item.kind === 'rules' ? item.questions : [])));
}

describe('the example bug', () => {
  const newFolder = (): string => mkdtempSync(join(checkout, 'example-'));

  for (const { commands, examples } of sample(labs, 2))
    for (const { command, output } of examples) {
      const mutant = flagValue('--mutant', command);

      test(`${mutant} gives the output that its page shows`, () =>
        retryTest(attemptsMax, () => {
          const { status, stdout } = run(command, newFolder());
          retryIf(status === 0 || status === inconclusiveExitCode, `the bug was missed\n${stdout}`);
          for (const shown of output.split('\n'))
            expect(stdout.split('\n')).toContainEqual(expect.stringMatching(matches(shown)));
          expect(status).toBe(1);
        }));

      // The lab's own command must find the bug too. If it runs the example's test case, the test above shows that.
      if (isNightly && !commands.flatMap(casesOf).includes(flagValue('--only', command) ?? ''))
        test(`${mutant} fails the command of its lab`, () =>
          retryTest(attemptsMax, () => {
            const { status, stdout } = run(`${commands[0]} --mutant ${mutant} --json`, newFolder());
            retryIf(status === 0 || status === inconclusiveExitCode, `the bug was missed\n${stdout}`);
            const { stages } = JSON.parse(stdout) as Verification;
            expect(stages).toMatchObject([{ outcome: 'passed' }, { outcome: 'failed' }]);
          }));
    }
});
