/** Runs the lab's commands on one build, and reads their findings. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { writeResults } from '../support/session.ts';
import type { Case } from './cases.ts';
import { failuresOf, type RunResults } from './failures.ts';

const commandTimeoutMs = 30 * 60_000;

export interface Command {
  readonly exitCode: number | null;
  readonly beganMs: number;
  readonly seconds: number;
  readonly stdout: string;
}

export interface Finding {
  readonly headline: string;
  /** Whether it is the finding that the case asks for. */
  readonly counts: boolean;
  /** From the start of the command to the end of the failed run. */
  readonly seconds: number;
  /** Absent if the finding has no run, as in the stage `api`. */
  readonly harm?: string | undefined;
  readonly scenario?: string | undefined;
  /** The scenario's lines, without comments and blank lines. */
  readonly lines?: number | undefined;
}

export interface Replays {
  readonly commands: number;
  readonly sameHarm: number;
  /** One entry for each command that failed without the finding's harm. */
  readonly otherHarms: readonly string[];
  readonly passed: number;
  readonly longestSeconds: number;
}

interface Reported {
  readonly headline: string;
  readonly run?: string;
  readonly scenario?: string;
  readonly related?: readonly Reported[];
}

export function hasFailed({ exitCode }: Command): boolean {
  return exitCode === 1 || exitCode === 2;
}

/** Runs a command line of the lab, unless the folder has a pass or a failure of the same one. */
export function runLab(out: string, argv: readonly [string, ...string[]]): Command {
  const file = join(out, 'command.json');
  if (existsSync(file)) {
    const stored = JSON.parse(readFileSync(file, 'utf8')) as Command & { readonly argv: string[] };
    if (stored.argv.join() === argv.join() && (stored.exitCode === 0 || hasFailed(stored))) return stored;
  }
  // `verify` would begin with a failure that it had saved there.
  rmSync(out, { recursive: true, force: true });
  mkdirSync(out, { recursive: true });
  const beganMs = Date.now();
  const { status, stdout, stderr } = spawnSync(argv[0], [...argv.slice(1), '--out', out], {
    encoding: 'utf8',
    maxBuffer: Infinity,
    timeout: commandTimeoutMs,
  });
  const command = { argv, exitCode: status, beganMs, seconds: (Date.now() - beganMs) / 1_000, stdout };
  writeFileSync(join(out, 'output.txt'), stderr + stdout);
  writeResults(file, command);
  return command;
}

/** Returns the findings of a `verify --json`, earliest first. */
export function findingsOf(verify: Command, wanted: Case): Finding[] {
  if (!hasFailed(verify)) return [];
  const { findings, failure } = JSON.parse(verify.stdout) as { findings: Reported[]; failure: Reported };
  return (findings.length === 0 ? [failure] : findings)
    .flatMap((finding) => [finding, ...(finding.related ?? [])])
    .map(({ headline, run, scenario }): Finding => {
      if (run === undefined)
        return { headline, counts: wanted.breaks === undefined, seconds: verify.seconds };
      const failures = failuresOf(JSON.parse(readFileSync(join(run, 'results.json'), 'utf8')) as RunResults);
      const named = failures.find(({ property }) => wanted.breaks?.includes(property));
      return {
        headline,
        counts: wanted.breaks === undefined || (named !== undefined && hasLogged(run, wanted)),
        seconds: (statSync(join(run, 'history.jsonl')).mtimeMs - verify.beganMs) / 1_000,
        harm: (named ?? failures[0])?.harm,
        scenario,
        lines: scenario === undefined ? undefined : linesOf(readFileSync(scenario, 'utf8')),
      };
    })
    .toSorted((a, b) => a.seconds - b.seconds);
}

function linesOf(scenario: string): number {
  return scenario.split('\n').filter((line) => /^\s*[^\s#]/.test(line)).length;
}

function hasLogged(run: string, { logs }: Case): boolean {
  const nodes = join(run, 'nodes');
  return (
    logs === undefined ||
    readdirSync(nodes).some(
      (name) => name.endsWith('.log') && logs.test(readFileSync(join(nodes, name), 'utf8')),
    )
  );
}

/** Compares the outcomes of several `replay --json` with the harm of their finding. */
export function replaysOf(commands: readonly Command[], harm: string | undefined): Replays {
  const failed = commands
    .filter(hasFailed)
    .map(({ stdout }) => failuresOf(JSON.parse(stdout) as RunResults).map((failure) => failure.harm));
  const others = failed.filter((harms) => !harms.some((each) => each === harm));
  return {
    commands: commands.length,
    sameHarm: failed.length - others.length,
    otherHarms: others.map(([first = 'unknown']) => first),
    passed: commands.filter(({ exitCode }) => exitCode === 0).length,
    longestSeconds: Math.max(...commands.map(({ seconds }) => seconds)),
  };
}
