/** Runs a default `verify --adapter` on releases with a known bug, and on their fixes. README.md has the options. */
import { existsSync, mkdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { messageOf } from '../../lab/support/lab-error.ts';
import { home, machine, refuse, writeResults } from '../support/session.ts';
import type { Build } from './builds.ts';
import { cases, type Case } from './cases.ts';
import {
  findingsOf,
  hasFailed,
  replaysOf,
  runLab,
  type Command,
  type Finding,
  type Replays,
} from './measure.ts';
import { describeReplays, sides, summarize, type ReplayedFinding, type Row, type Side } from './summary.ts';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    out: { type: 'string', default: join(home, 'store/regressions') },
    side: { type: 'string' },
    replays: { type: 'string', default: '0' },
    'fixed-replays': { type: 'string' },
    lab: { type: 'string', default: home },
    verify: { type: 'string', default: '' },
  },
});
const chosenSides = sides.filter((side) => side === (options.side ?? side));
if (chosenSides.length === 0) refuse(`--side must be buggy or fixed, not ${options.side}.`);
const replayCounts = { buggy: countOf('replays'), fixed: countOf('fixed-replays') };
const lab = resolve(options.lab, 'raft-lab');
if (!existsSync(lab)) refuse(`--lab must be a checkout of Raft Lab, but ${lab} does not exist.`);
const out = resolve(options.out);
const chosen = positionals.length === 0 ? cases : positionals.map(caseOf);
process.chdir(home);

function countOf(option: 'replays' | 'fixed-replays'): number {
  const text = options[option] ?? options.replays;
  return /^\d+$/.test(text) ? Number(text) : refuse(`--${option} must be a whole number, not ${text}.`);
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
  const command = runLab(folder, [
    lab,
    'verify',
    '--json',
    ...flags,
    ...(options.verify.match(/\S+/g) ?? []),
  ]);
  const findings = findingsOf(command, subject);
  const outcome = outcomeOf(command, findings);
  console.log(`${name}, ${side}: ${outcome} in ${Math.round(command.seconds)} s`);
  if (outcome !== 'green') console.log(`  ${join(folder, 'output.txt')}`);
  const replayed = findings.map((finding, at): ReplayedFinding => {
    const { counts, seconds, harm = 'no run', headline, scenario, lines } = finding;
    console.log(`  after ${Math.round(seconds)} s${counts ? '' : ', not counted'}: ${headline} (${harm})`);
    console.log(scenario === undefined ? '    no saved scenario' : `    ${lines} lines: ${scenario}`);
    if (side === 'fixed') return finding;
    const [buggy, fixed] = sides.map((each) =>
      replay(subject, each, finding, join(folder, `replays-${at + 1}`)),
    );
    return { ...finding, replays: { buggy, fixed } };
  });
  return { name, side, outcome, seconds: command.seconds, findings: replayed };
}

function replay(subject: Case, side: Side, { scenario, harm }: Finding, folder: string): Replays | undefined {
  const flags = replayCounts[side] === 0 ? undefined : flagsOf(subject, side);
  if (scenario === undefined || flags === undefined) return undefined;
  const commands = Array.from({ length: replayCounts[side] }, (_, at) =>
    runLab(join(folder, `${side}-${at + 1}`), [lab, 'replay', scenario, '--json', '--no-shrink', ...flags]),
  );
  const replays = replaysOf(commands, harm);
  console.log(`    replays, ${side}: ${describeReplays(replays)}`);
  return replays;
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
for (const sentence of summarize(rows)) console.log(sentence);
writeResults(join(out, 'results.json'), { machine, lab, verify: options.verify, rows });
if (rows.some(({ side, outcome }) => outcome === 'error' || (side === 'fixed' && outcome === 'red')))
  process.exitCode = 1;
