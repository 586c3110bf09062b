/**
 * Implements `make released`: runs the plan, test case or program of a known bug against the buggy or the
 * fixed variant, and reports whether the result was as expected. Without a name it lists the bugs.
 *
 * Exit codes: 0 as expected, 1 not as expected, 64 usage error.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { messageOf } from '../../lab/support/lab-error.ts';
import type { Results } from '../../lab/results/report/results.ts';
import { shellWord } from '../../lab/support/shell-word.ts';
import {
  releasedBugs,
  type BugWithPlan,
  type BugWithProgram,
  type BugWithTestCase,
  type ReleasedBug,
} from './bugs.ts';

interface Outcome {
  readonly verdict: Results['verdict'];
  /** What shows the known bug, or undefined if that bug did not appear. */
  readonly evidence: string | undefined;
}

process.chdir(resolve(import.meta.dirname, '../..'));
try {
  process.exitCode = main(process.argv.slice(2));
} catch (error) {
  // The installation failed, or the lab did not start.
  process.stderr.write(`${messageOf(error)}\n`);
  process.exitCode = 1;
}

function main([name = '', version = 'buggy']: readonly string[]): number {
  const bug = releasedBugs.find((candidate) => candidate.name === name);
  if (bug !== undefined && (version === 'buggy' || version === 'fixed')) return show(bug, version);
  if (bug !== undefined) process.stderr.write(`VERSION must be buggy or fixed, not ${version}\n`);
  else if (name !== '') process.stderr.write(`Unknown bug ${name}. The known bugs are:\n`);
  process.stdout.write(list());
  return name === '' ? 0 : 64;
}

function list(): string {
  const width = Math.max(...releasedBugs.map(({ name }) => name.length));
  const lines = releasedBugs.map(
    ({ name, buggy, summary }) => `  ${name.padEnd(width)}  ${buggy.label}: ${summary}\n`,
  );
  return `${lines.join('')}Run one with: make released NAME=${releasedBugs[0]?.name}\nRun the fixed variant with: VERSION=fixed\n`;
}

function show(bug: ReleasedBug, version: 'buggy' | 'fixed'): number {
  const { label } = bug[version];
  const { verdict, evidence } =
    'plan' in bug
      ? test(bug, version)
      : 'testCase' in bug
        ? runTestCase(bug, version)
        : runProgram(bug, version);
  if (verdict === 'error') {
    print(`The run did not finish, which is not the fault of ${label}. Run it again.`);
    return 1;
  }
  if (version === 'fixed') {
    print(
      verdict === 'pass' ? `As expected, ${label} passes.` : `${label} was expected to pass: ${verdict}.`,
    );
    return verdict === 'pass' ? 0 : 1;
  }
  if (evidence === undefined) {
    print(`${label} did not show its bug this time. Run it again.`);
    return 1;
  }
  print(`As expected, ${label} fails: ${bug.summary}.\n${evidence}`);
  print(
    `Details: docs/evidence/bugs.md#${bug.name}\nFixed variant: make released NAME=${bug.name} VERSION=fixed`,
  );
  return 0;
}

function print(text: string): void {
  process.stdout.write(`\n${text}\n`);
}

function runProgram(bug: BugWithProgram, version: 'buggy' | 'fixed'): Outcome {
  const control = version === 'fixed' ? ['--control'] : [];
  const args = [join('examples/released', bug.program), ...control, bug[version].install().command];
  print(`python3 ${args.map(shellWord).join(' ')}`);
  const { status } = spawnSync('python3', args, { stdio: 'inherit' });
  if (status === 10) return { verdict: 'fail', evidence: 'The steps are listed above.' };
  return { verdict: status === 0 ? 'pass' : 'error', evidence: undefined };
}

/** Runs `raft-lab test`, and reads its results under `store/released`. */
function test(bug: BugWithPlan, version: 'buggy' | 'fixed'): Outcome {
  const latest = join(outOf(bug), 'latest');
  rmSync(latest, { force: true }); // never read the results of an earlier run
  const { options = [] } = bug;
  runLab(
    ['test', '--no-shrink', ...options, '--plan', join('examples/released', bug[version].plan ?? bug.plan)],
    bug,
    version,
  );
  const { verdict, properties } = JSON.parse(readFileSync(join(latest, 'results.json'), 'utf8')) as Results;
  const failed = properties.find((found) => found.verdict === 'fail' && bug.breaks.includes(found.name));
  return { verdict, evidence: failed?.evidence[0]?.summary ?? failed?.name };
}

function runTestCase(bug: BugWithTestCase, version: 'buggy' | 'fixed'): Outcome {
  const status = runLab(['verify', '--only', bug.testCase], bug, version);
  if (status === 1) return { verdict: 'fail', evidence: 'The file operations are listed above.' };
  return { verdict: status === 0 ? 'pass' : 'error', evidence: undefined };
}

function outOf({ name }: ReleasedBug): string {
  return join('store/released', name);
}

/** Runs a command of the lab against the variant, with its output on the terminal. Returns its exit code. */
function runLab(command: readonly string[], bug: ReleasedBug, version: 'buggy' | 'fixed'): number | null {
  const { install, env, adapter, arguments: more } = bug[version];
  const node = install();
  const settings = Object.entries({ ...node.env, ...env }).map(([key, value]) => `${key}=${value}`);
  const args = [
    ...command,
    ...['--cluster', 'process', '--out', outOf(bug)],
    ...['--cmd', more === undefined ? node.command : `${node.command} ${more}`],
    ...(adapter === undefined ? [] : ['--adapter', adapter]),
    ...settings.flatMap((setting) => ['--env', setting]),
  ];
  print(`./raft-lab ${args.map(shellWord).join(' ')}`);
  return spawnSync(resolve('raft-lab'), args, { stdio: 'inherit' }).status;
}
