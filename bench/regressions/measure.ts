/** Runs the lab's commands on one build, and reads their findings. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Results } from '../../lab/results/report/results.ts';
import { home, writeResults } from '../support/session.ts';
import type { Case } from './cases.ts';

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
  readonly scenario?: string | undefined;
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

/** Runs a command of the lab, unless the folder has a pass or a failure of the same command. */
export function runLab(out: string, argv: readonly string[]): Command {
  const file = join(out, 'command.json');
  if (existsSync(file)) {
    const stored = JSON.parse(readFileSync(file, 'utf8')) as Command & { readonly argv: string[] };
    if (stored.argv.join() === argv.join() && (stored.exitCode === 0 || hasFailed(stored))) return stored;
  }
  // `verify` would begin with a failure that it had saved there.
  rmSync(out, { recursive: true, force: true });
  mkdirSync(out, { recursive: true });
  const beganMs = Date.now();
  const { status, stdout, stderr } = spawnSync(join(home, 'raft-lab'), [...argv, '--out', out], {
    encoding: 'utf8',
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
      return {
        headline,
        counts: shows(run, wanted),
        seconds: (statSync(join(run, 'history.jsonl')).mtimeMs - verify.beganMs) / 1_000,
        scenario,
      };
    })
    .toSorted((a, b) => a.seconds - b.seconds);
}

function shows(run: string, { breaks, logs }: Case): boolean {
  if (breaks === undefined) return true;
  const { properties } = JSON.parse(readFileSync(join(run, 'results.json'), 'utf8')) as Results;
  if (!properties.some(({ name, verdict }) => verdict === 'fail' && breaks.includes(name))) return false;
  const nodes = join(run, 'nodes');
  return (
    logs === undefined ||
    readdirSync(nodes).some(
      (name) => name.endsWith('.log') && logs.test(readFileSync(join(nodes, name), 'utf8')),
    )
  );
}
