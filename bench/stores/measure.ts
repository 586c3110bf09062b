/** Runs `verify` on one store, and keeps its output and results in a folder. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '../../lab/support/shell-word.ts';
import { print } from '../support/commits.ts';
import { usageOf } from '../support/usage.ts';
import { readFigures, type Figures } from './figures.ts';
import { pathWith } from './install.ts';
import type { PreparedStore } from './stores.ts';

/** Only ends a hang. A longer `--for` needs `verify` itself, whose command the benchmark keeps. */
const verifyMsMax = 60 * 60_000;
/** The time that `verify` gets to write its reports after SIGTERM. */
const stopMsMax = 60_000;
/** Heavy stores have hundreds of processes, and need all the CPU time that they can get. */
const sampleMs = 1_000;

export interface Measurement extends Figures {
  readonly release: string;
  /** Null if a signal ended the command. */
  readonly exitCode: number | null;
  readonly ms: number;
  /** The lab and its nodes together. Undefined without Linux. */
  readonly peakMiB: number | undefined;
  /** If set, `peakMiB` lacks the nodes. */
  readonly usesContainers?: true | undefined;
}

interface Call {
  /** The checkout whose lab runs. */
  readonly lab: string;
  readonly flags: readonly string[];
  readonly folder: string;
  readonly signal: AbortSignal;
}

export async function measure(
  store: PreparedStore,
  { lab, flags, folder, signal }: Call,
): Promise<Measurement> {
  const program = join(lab, 'raft-lab');
  const [results, json, log] = [
    join(folder, 'results'),
    join(folder, 'verify.json'),
    join(folder, 'output.log'),
  ];
  const args = ['verify', ...store.flags, '--json', '--out', results, ...flags];
  const env = { ...store.env, PATH: pathWith(store.programs) };
  const words = ['env', ...Object.entries(env).map(([name, value]) => `${name}=${value}`), program, ...args];
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'command.txt'), `${words.map(shellWord).join(' ')}\n`);
  print(`${store.release}: ${log}`);

  const files = [json, log].map((file) => openSync(file, 'w'));
  const startMs = performance.now();
  const command = spawn(program, args, {
    // Each checkout keeps its own cache of compiled code.
    env: { ...process.env, ...env, NODE_COMPILE_CACHE: undefined },
    stdio: ['ignore', ...files],
    // The lab must get one signal for a Ctrl-C, not the terminal's and then ours.
    detached: true,
  });
  for (const file of files) closeSync(file);
  let timer = setTimeout(stop, verifyMsMax);
  function stop(): void {
    clearTimeout(timer);
    command.kill('SIGTERM');
    timer = setTimeout(() => command.kill('SIGKILL'), stopMsMax);
  }
  signal.addEventListener('abort', stop);
  const exited = once(command, 'exit').then(() => performance.now() - startMs);
  const [ms, { peakKiB }] = await Promise.all([exited, usageOf(command, sampleMs)]).finally(() => {
    clearTimeout(timer);
    signal.removeEventListener('abort', stop);
  });

  const textOf = (file: string): string => (existsSync(file) ? readFileSync(file, 'utf8') : '');
  return {
    release: store.release,
    exitCode: command.exitCode,
    ms: Math.round(ms),
    peakMiB: peakKiB.both === 0 ? undefined : Math.round(peakKiB.both / 1_024),
    usesContainers: store.usesContainers,
    ...readFigures(textOf(json), textOf(join(results, 'summary.md'))),
  };
}
