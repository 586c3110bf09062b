/**
 * `make released`: runs a known bug of released software, or the variant that passes the same run, and says
 * whether it came out as it should. Without a name it lists the bugs.
 *
 * Exit code 0: as it should; 1: not this time; 64: wrong usage.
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
  // Something to install is missing, or the lab did not begin.
  process.stderr.write(`${messageOf(error)}\n`);
  process.exitCode = 1;
}

function main([name = '', version = 'buggy']: readonly string[]): number {
  const bug = releasedBugs.find((known) => known.name === name);
  if (bug !== undefined && (version === 'buggy' || version === 'fixed')) return show(bug, version);
  if (bug !== undefined) process.stderr.write(`VERSION is buggy or fixed, not ${version}\n`);
  else if (name !== '') process.stderr.write(`There is no ${name} among these:\n`);
  process.stdout.write(list());
  return name === '' ? 0 : 64;
}

function list(): string {
  const width = Math.max(...releasedBugs.map(({ name }) => name.length));
  const lines = releasedBugs.map(
    ({ name, buggy, summary }) => `  ${name.padEnd(width)}  ${buggy.label}: ${summary}\n`,
  );
  return `${lines.join('')}Run one with: make released NAME=${releasedBugs[0]?.name}\nWhat passes the same run: VERSION=fixed\n`;
}

function show(bug: ReleasedBug, version: 'buggy' | 'fixed'): number {
  const { label } = bug[version];
  const { verdict, properties } = test(bug, version);
  if (verdict === 'error') {
    say(`The run did not come to its end, which is not the fault of ${label}. Run it again.`);
    return 1;
  }
  if (version === 'fixed') {
    say(verdict === 'pass' ? `As expected, ${label} passes.` : `${label} was expected to pass: ${verdict}.`);
    return verdict === 'pass' ? 0 : 1;
  }
  const broken = properties.find((found) => found.verdict === 'fail' && bug.breaks.includes(found.name));
  if (broken === undefined) {
    say(`${label} did not show its bug this time (${bug.breaks.join(' or ')} did not fail). Run it again.`);
    return 1;
  }
  say(`As expected, ${label} fails: ${bug.summary}.\n${broken.evidence[0]?.summary ?? broken.name}`);
  say(`The story: docs/found.md#${bug.name}\nWhat passes: make released NAME=${bug.name} VERSION=fixed`);
  return 0;
}

function say(text: string): void {
  process.stdout.write(`\n${text}\n`);
}

/** One run of the lab, on the screen, with its folder under `store/released`. */
function test({ name, plan, ...variants }: ReleasedBug, version: 'buggy' | 'fixed'): Results {
  const { install, env, speaks } = variants[version];
  const node = install();
  const out = join('store/released', name);
  const settings = Object.entries({ ...node.env, ...env }).map(([key, value]) => `${key}=${value}`);
  const args = [
    'test',
    ...['--cluster', 'process', '--out', out],
    ...['--plan', join('examples/released', plan)],
    ...['--cmd', node.command],
    ...(speaks === undefined ? [] : ['--speaks', speaks]),
    ...settings.flatMap((setting) => ['--env', setting]),
  ];
  say(`./raft-lab ${args.map(shellWord).join(' ')}`);
  const latest = join(out, 'latest');
  rmSync(latest, { force: true }); // so that no earlier run is taken for this one
  spawnSync(resolve('raft-lab'), args, { stdio: 'inherit' });
  return JSON.parse(readFileSync(join(latest, 'results.json'), 'utf8')) as Results;
}
