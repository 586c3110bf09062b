/**
 * Implements `make released`: runs the plan of a known bug against the buggy or the fixed variant, and
 * reports whether the result was as expected. Without a name it lists the bugs.
 *
 * Exit codes: 0 as expected, 1 not as expected, 64 usage error.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { messageOf } from '../../lab/support/lab-error.ts';
import type { Results } from '../../lab/results/report/results.ts';
import { shellWord } from '../../lab/support/shell-word.ts';
import { releasedBugs, type ReleasedBug } from './bugs.ts';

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
  const { verdict, properties } = test(bug, version);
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
  const failed = properties.find((found) => found.verdict === 'fail' && bug.breaks.includes(found.name));
  if (failed === undefined) {
    print(`${label} did not show its bug this time (${bug.breaks.join(' or ')} did not fail). Run it again.`);
    return 1;
  }
  print(`As expected, ${label} fails: ${bug.summary}.\n${failed.evidence[0]?.summary ?? failed.name}`);
  print(`Details: docs/found.md#${bug.name}\nFixed variant: make released NAME=${bug.name} VERSION=fixed`);
  return 0;
}

function print(text: string): void {
  process.stdout.write(`\n${text}\n`);
}

/**
 * Runs `raft-lab test` with its output on the terminal, and returns the results that it wrote under
 * `store/released`.
 */
function test({ name, plan, ...variants }: ReleasedBug, version: 'buggy' | 'fixed'): Results {
  const { install, env, adapter } = variants[version];
  const node = install();
  const out = join('store/released', name);
  const settings = Object.entries({ ...node.env, ...env }).map(([key, value]) => `${key}=${value}`);
  const args = [
    'test',
    ...['--cluster', 'process', '--out', out],
    ...['--plan', join('examples/released', plan)],
    ...['--cmd', node.command],
    ...(adapter === undefined ? [] : ['--adapter', adapter]),
    ...settings.flatMap((setting) => ['--env', setting]),
  ];
  print(`./raft-lab ${args.map(shellWord).join(' ')}`);
  const latest = join(out, 'latest');
  rmSync(latest, { force: true }); // never read the results of an earlier run
  spawnSync(resolve('raft-lab'), args, { stdio: 'inherit' });
  return JSON.parse(readFileSync(join(latest, 'results.json'), 'utf8')) as Results;
}
