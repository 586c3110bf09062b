/** Runs a default `verify --adapter` on releases with a known bug, and on their fixes. README.md has the options. */
import { existsSync, mkdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '../../lab/support/lab-error.ts';
import { home, machine, median, writeResults } from '../support/session.ts';
import type { Build } from './builds.ts';
import { cases, type Case } from './cases.ts';
import { findingsOf, hasFailed, runLab, type Command, type Finding } from './measure.ts';

const sides = ['buggy', 'fixed'] as const;
type Side = (typeof sides)[number];

interface Row {
  readonly name: string;
  readonly side: Side;
  readonly outcome: 'red' | 'other' | 'green' | 'undecided' | 'error';
  readonly seconds: number;
  readonly findings: readonly Finding[];
}

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    out: { type: 'string', default: join(home, 'store/regressions') },
    side: { type: 'string' },
    replays: { type: 'string', default: '0' },
    verify: { type: 'string', default: '' },
  },
});
const chosenSides = sides.filter((side) => side === (options.side ?? side));
if (chosenSides.length === 0) refuse(`--side must be buggy or fixed, not ${options.side}.`);
if (!/^\d+$/.test(options.replays)) refuse(`--replays must be a whole number, not ${options.replays}.`);
const out = resolve(options.out);
const chosen = positionals.length === 0 ? cases : positionals.map(caseOf);
process.chdir(home);

function refuse(message: string): never {
  console.error(message);
  process.exit(64);
}

function caseOf(argument: string): Case {
  const known = cases.find(({ name }) => name === argument);
  if (known !== undefined) return known;
  const folder = resolve(argument);
  const name = basename(folder);
  const build = storeIn(folder);
  if (build === undefined) {
    const names = cases.map((each) => each.name).join(', ');
    refuse(`${argument} is neither a folder with a store.yaml, nor one of ${names}.`);
  }
  if (name.endsWith('-fixed')) return { name, fixed: build };
  const fixed = storeIn(join(dirname(folder), `${name.replace(/-[^-]*$/, '')}-fixed`));
  return { name, buggy: build, fixed };
}

function storeIn(folder: string): Build | undefined {
  const file = join(folder, 'store.yaml');
  return existsSync(file) ? () => ['--adapter', file] : undefined;
}

/** Builds one side of a case, if it has that side, and returns the lab's flags. */
function flagsOf(subject: Case, side: Side): string[] | undefined {
  const { name, expected, [side]: build } = subject;
  if (build === undefined) return undefined;
  const folder = join(out, name, side);
  mkdirSync(folder, { recursive: true });
  const accepted =
    expected === undefined ? [] : ['--expected-failures', join(import.meta.dirname, 'stores', expected)];
  return [...build(folder), ...accepted];
}

function outcomeOf(command: Command, findings: readonly Finding[]): Row['outcome'] {
  if (hasFailed(command)) return findings.some(({ counts }) => counts) ? 'red' : 'other';
  if (command.exitCode === 0) return 'green';
  return command.exitCode === 3 ? 'undecided' : 'error';
}

function verify(subject: Case, side: Side, flags: readonly string[]): Row {
  const { name } = subject;
  const folder = join(out, name, side, 'verify');
  const command = runLab(folder, ['verify', '--json', ...flags, ...(options.verify.match(/\S+/g) ?? [])]);
  const findings = findingsOf(command, subject);
  const outcome = outcomeOf(command, findings);
  console.log(`${name}, ${side}: ${outcome} in ${Math.round(command.seconds)} s`);
  if (outcome !== 'green') console.log(`  ${join(folder, 'output.txt')}`);
  for (const [at, { counts, seconds, headline, scenario }] of findings.entries()) {
    console.log(`  after ${Math.round(seconds)} s${counts ? '' : ', not counted'}: ${headline}`);
    if (scenario === undefined) console.log('    no saved scenario');
    else if (side === 'buggy' && Number(options.replays) > 0)
      replay(subject, scenario, join(folder, `replays-${at + 1}`));
  }
  return { name, side, outcome, seconds: command.seconds, findings };
}

function replay(subject: Case, scenario: string, folder: string): void {
  for (const side of sides) {
    const flags = flagsOf(subject, side);
    if (flags === undefined) continue;
    const commands = Array.from({ length: Number(options.replays) }, (_, at) =>
      runLab(join(folder, `${side}-${at + 1}`), ['replay', scenario, ...flags]),
    );
    const failed = commands.filter(hasFailed).length;
    const passed = commands.filter(({ exitCode }) => exitCode === 0).length;
    const longest = Math.round(Math.max(...commands.map(({ seconds }) => seconds)));
    console.log(
      `    replays, ${side}: ${failed} red and ${passed} green of ${commands.length}, in at most ${longest} s`,
    );
  }
}

const rows: Row[] = [];
/** Several folders can share a fixed build, which is verified once. */
const verified = new Set<string>();
for (const side of chosenSides) {
  for (const subject of chosen) {
    try {
      const flags = flagsOf(subject, side);
      const key = [side, flags].join();
      if (flags === undefined || verified.has(key)) continue;
      verified.add(key);
      rows.push(verify(subject, side, flags));
    } catch (error) {
      console.error(`${subject.name}, ${side}: ${messageOf(error)}`);
      rows.push({ name: subject.name, side, outcome: 'error', seconds: 0, findings: [] });
    }
  }
}
for (const [side, builds] of Map.groupBy(rows, (row) => row.side)) {
  const times = builds.flatMap(({ findings }) => findings.find(({ counts }) => counts)?.seconds ?? []);
  const green = builds.filter(({ outcome }) => outcome === 'green').length;
  const speed =
    times.length === 0 ? '' : ` The median time to the finding is ${Math.round(median(times))} s.`;
  console.log(`${side} builds: ${times.length} red and ${green} green of ${builds.length}.${speed}`);
}
writeResults(join(out, 'results.json'), { machine, verify: options.verify, rows });
if (rows.some(({ side, outcome }) => outcome === 'error' || (side === 'fixed' && outcome === 'red')))
  process.exitCode = 1;
