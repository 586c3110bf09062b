/** Runs the command line as a real process for tests. Each run gets its own folder. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { mkdtemp, readFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from '@jest/globals';

export const main = join(import.meta.dirname, '../main.ts');
export const singleNodeCommand = `${process.execPath} ${join(import.meta.dirname, 'single-node.mjs')}`;

/** Returns `words`, after those of the `defaults` that they do not replace. The lab rejects a flag with two values. */
export function withDefaults(defaults: Readonly<Record<string, string>>, words: readonly string[]): string[] {
  return [
    ...Object.entries(defaults)
      .filter(([flag]) => !words.includes(flag))
      .flat(),
    ...words,
  ];
}

/** Flags for a one-second run of a single node, which takes about three seconds in all. */
export const brief = (...more: string[]): string[] =>
  withDefaults({ '--nodes': '1', '--time': '1', '--nemesis': 'none', '--rate': '200', '--seed': '1' }, more);

export const directory = mkdtempSync(join(tmpdir(), 'raft-lab-cli-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

interface Output {
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Is called after each piece of output. */
type Observer = (pid: number, stdout: () => string, stderr: () => string) => void;

/** Sends one SIGINT, as soon as either stream contains `text`. */
export function interruptAt(text: string): Observer {
  let isSent = false;
  return (pid, stdout, stderr) => {
    if (!isSent && (stdout().includes(text) || stderr().includes(text))) isSent = process.kill(pid, 'SIGINT');
  };
}

export const folder = () => mkdtemp(join(directory, 'run-'));

export function raftLab(
  args: readonly string[],
  cwd = directory,
  during: Observer = () => undefined,
): Promise<Output> {
  return new Promise((resolve) => {
    const child = spawn(process.execPath, ['--conditions=raft-lab:source', main, ...args], {
      cwd,
      env: process.env,
    });
    let stdout = '';
    let stderr = '';
    const notify = (): void => {
      const { pid } = child;
      if (pid !== undefined)
        during(
          pid,
          () => stdout,
          () => stderr,
        );
    };
    child.stdout.on('data', (chunk) => {
      stdout += String(chunk);
      notify();
    });
    child.stderr.on('data', (chunk) => {
      stderr += String(chunk);
      notify();
    });
    child.on('close', (exitCode) => resolve({ exitCode, stdout, stderr }));
  });
}

export const testSingleNode = (cwd: string, bug: string | undefined, ...more: string[]) => {
  const env = bug === undefined ? [] : ['--env', `SINGLE_NODE_BUG=${bug}`];
  return raftLab(['test', '--cmd', singleNodeCommand, ...env, '--no-shrink', ...brief(...more)], cwd);
};

/** Reads a file of the latest run under `cwd`. */
export const latest = (cwd: string, file: string) => readFile(join(cwd, 'store/latest', file), 'utf8');
