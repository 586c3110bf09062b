import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { readProgress } from '../../../lab/stages/progress.ts';
import { labRoot } from '../../../lab/support/lab-root.ts';
import { retryIf, retryTest } from '../../../lab/support/testing/retry-test.ts';
import { writeSolution } from '../../../lab/teach/tutorial/testing/solution.ts';
import { byHandStep, runByHand } from './by-hand.ts';
import {
  applyPatch,
  bareStarter,
  examplesIn,
  labPages,
  languages,
  patchesOf,
  stepCommand,
  steps,
} from './tutorial.ts';
import { firstMismatch, withoutLanguage } from './excerpt.ts';
import { commandsIn, fencesIn } from './markdown.ts';

/** One command may run the whole course. */
const timeoutMs = 1_800_000;
export const attemptsMax = 3;

export const usualSteps: Readonly<Record<string, readonly string[]>> = {
  python: ['1.1', '1.4', '3.2'],
  typescript: ['1.1', '5.1'],
};

/** The commands of the student guide that create a node and test it for the first time. */
const [create = '', changeFolder = '', firstRun = ''] =
  fencesIn('learn/terminal.md')
    .filter(({ language }) => language === 'sh')
    .map(commandsIn)
    .find(([first]) => first?.includes(' new ')) ?? [];
const examples = labPages.flatMap(examplesIn);

const compilers: Readonly<Record<string, string>> = {
  go: 'go',
  java: 'javac',
  python: 'python3',
  rust: 'cargo',
};
const installed = languages.filter(
  (language) => spawnSync('sh', ['-c', `command -v ${compilers[language] ?? 'true'}`]).status === 0,
);
for (const language of languages.filter((each) => !installed.includes(each)))
  process.stderr.write(`SKIPPED: the course in ${language} needs ${compilers[language]}.\n`);

/** Stands for the checkout. The node gets a folder in it, as in the guide. */
const checkout = mkdtempSync(join(tmpdir(), 'raft-lab-student-'));
const folder = join(checkout, changeFolder.replace(/^cd /, ''));
symlinkSync(join(labRoot, 'raft-lab'), join(checkout, 'raft-lab'));
// The folder of Node may have other compilers too, so only a link to it goes on the PATH.
symlinkSync(process.execPath, inNewFolder(join(checkout, 'bin/node')));
afterAll(() => rmSync(checkout, { recursive: true, force: true }));

const env = {
  ...process.env,
  PATH: [join(checkout, 'bin'), process.env.PATH].join(delimiter),
  NODE_OPTIONS: undefined,
  RAFT_LAB_COMMAND: undefined,
};

function inNewFolder(file: string): string {
  mkdirSync(dirname(file), { recursive: true });
  return file;
}

export function run(
  command: string,
  cwd = folder,
): { readonly status: number | null; readonly output: string } {
  const options = { cwd, env, encoding: 'utf8', timeout: timeoutMs } as const;
  const { status, stdout } = spawnSync('bash', ['-c', `exec 2>&1; ${command}`], options);
  return { status, output: stdout };
}

/** Returns the command's output, and throws it if the command fails. */
function succeed(command: string, cwd = folder): string {
  const { status, output } = run(command, cwd);
  if (status !== 0) throw new Error(`${command} exited with ${status}:\n${output}`);
  return output;
}

/**
 * Runs `verify`, expects exactly the first `solved` steps to have passed afterwards, and returns the output. The
 * stored progress is first set to `passed` steps, so that a step's test does not depend on the one before.
 */
export async function verify(name: string, passed: number, solved: number): Promise<string> {
  const progress = () => readProgress(join(folder, 'store'), folder);
  const before = await progress();
  before.outcomes.clear();
  for (const { id } of steps.slice(0, passed)) before.outcomes.set(id, 'passed');
  await before.save();

  const { status, output: printed } = run(stepCommand);
  // A terminal erases the progress lines, and a student's folder is in the real checkout.
  const output = printed.replaceAll(/^… .*\n/gm, '').replaceAll(/(?<= )[./]\S*\/docs\//g, '../docs/');
  writeFileSync(inNewFolder(join(labRoot, `store/course/${name}.txt`)), output);
  retryIf(/^UNDECIDED /m.test(output), `inconclusive\n${output}`);

  const { outcomes } = await progress();
  const next = steps.slice(solved).find(({ optional }) => !optional);
  const solvedIds = steps.slice(0, solved).map(({ id }) => id);
  try {
    expect([...outcomes.keys()].filter((id) => outcomes.get(id) === 'passed')).toEqual(solvedIds);
    // A stage also passes if some of its checks were skipped. It is then listed under "Not tested".
    expect(solvedIds.filter((id) => output.includes(`\n  step ${id} `))).toEqual([]);
    expect(output).not.toMatch(/^ {2}(?:earlier steps|lab \d) /m);
    expect(/^ *next step +([\d.]+):/m.exec(output)?.[1]).toBe(next?.id);
    expect(next === undefined ? [0] : [1, 2, 3]).toContain(status);
  } catch (cause) {
    throw new Error(`expected exactly ${solved} steps to pass:\n${output}`, { cause });
  }
  return output;
}

function expectAsOnPage(language: string, id: string, output: string): void {
  const example = examples.find((each) => each.id === id);
  if (example?.command !== stepCommand) throw new Error(`no page shows ${stepCommand} for ${id}`);
  const line =
    language === 'python'
      ? firstMismatch(example.output, output)
      : firstMismatch(withoutLanguage(example.output), withoutLanguage(output));
  if (line !== undefined)
    throw new Error(`the page has this line:\n${line}\n\nbut the output is:\n${output}`);
}

type ApplyUpTo = (count: number) => void;

/** Declares tests on a new starter, to which `applyUpTo` applies the solutions of the first steps. */
export function describeStarter(language: string, declare: (applyUpTo: ApplyUpTo) => void): void {
  (installed.includes(language) ? describe : describe.skip)(`in ${language}`, () => {
    let created: string;
    beforeAll(() => void (created = succeed(create.replace('python', language), checkout)));
    afterAll(() => rmSync(folder, { recursive: true, force: true }));

    let applied = 0;
    function applyUpTo(count: number): void {
      for (const patch of patchesOf(language).slice(applied, count)) {
        applyPatch(patch, folder);
        applied += 1;
      }
    }

    test('the output of new has the commands of the guide, and the README has them without a path', () => {
      expect(created.match(/(?<=^ {2}).*/gm)).toEqual([changeFolder, firstRun]);
      expect(readFileSync(join(folder, 'README.md'), 'utf8')).toMatch(/^raft-lab verify /m);
    });

    declare(applyUpTo);
  });
}

export const walk = [bareStarter, ...steps.map(({ id }) => id)];

export function testStep(language: string, id: string, applyUpTo: ApplyUpTo): void {
  test(`${id === bareStarter ? 'the starter' : `step ${id}`} gets exactly as far as its page shows`, async () => {
    const solved = walk.indexOf(id);
    applyUpTo(solved);
    const attempt = () => verify(`${language}/${id}`, Math.max(0, solved - 1), solved);
    // Only a lab's last step runs in real time too.
    const attempts = steps[solved - 1]?.endsLab === true ? attemptsMax : 1;
    expectAsOnPage(language, id, await retryTest(attempts, attempt));
  });
}

export function testByHand(language: string): void {
  test(`the cluster that step ${byHandStep} starts by hand responds as its page shows`, async () => {
    const node = join(checkout, `by-hand-${language}`);
    await writeSolution(language, node, byHandStep);
    await runByHand(node);
  });
}
