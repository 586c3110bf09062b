/** Times a shell command in fresh clones of an earlier commit and of HEAD. Uncommitted changes are not measured. */
import { spawnSync } from 'node:child_process';
import { closeSync, mkdirSync, mkdtempSync, openSync } from 'node:fs';
import { join } from 'node:path';
import { home, median, run, temporaryDirectory } from './session.ts';

const commandMsMax = 30 * 60_000;
const logs = join(home, 'store/bench');

export interface Sample {
  readonly seconds: number;
  /** Null if the command timed out or was killed. */
  readonly exitCode: number | null;
}

export interface Pair {
  readonly base: Sample;
  readonly head: Sample;
}

interface Clone {
  readonly commit: string;
  readonly folder: string;
}

export const print = (line: string): void => void process.stdout.write(`${line}\n`);

/** Clones a commit, and installs what it needs to run. */
export function cloneCommit(revision: string, folder: string): Clone {
  const commit = run('git', ['rev-parse', '--short', `${revision}^{commit}`]).trim();
  run('git', ['clone', '--quiet', '--no-checkout', home, folder]);
  run('git', ['-C', folder, 'checkout', '--quiet', commit]);
  // Each clone keeps its own cache of compiled code.
  run('env', ['-u', 'NODE_COMPILE_CACHE', join(folder, 'raft-lab'), '--help']);
  return { commit, folder };
}

export class Comparison {
  readonly #directory = temporaryDirectory('raft-lab-bench');
  readonly #base: Clone;
  readonly #head: Clone;
  #pairs = 0;

  constructor(base: string) {
    mkdirSync(logs, { recursive: true });
    this.#base = cloneCommit(base, join(this.#directory, 'base'));
    this.#head = cloneCommit('HEAD', join(this.#directory, 'head'));
    print(`${this.#base.commit} → ${this.#head.commit}; the commands' output is in ${logs}`);
  }

  /** Runs `command` once in each clone, with a new empty folder in `$OUT`. The clones take turns to go first. */
  time(name: string, command: string): Pair {
    const number = ++this.#pairs;
    const timeIn = (clone: Clone): Sample => this.#timeIn(clone, command, `${number}-${name}`);
    const pair =
      number % 2 === 1
        ? { base: timeIn(this.#base), head: timeIn(this.#head) }
        : { head: timeIn(this.#head), base: timeIn(this.#base) };
    const shown = ({ seconds, exitCode }: Sample): string => `${seconds.toFixed(1)} s (exit ${exitCode})`;
    print(`  ${name}: ${shown(pair.base)} → ${shown(pair.head)}`);
    return pair;
  }

  #timeIn({ commit, folder }: Clone, command: string, name: string): Sample {
    const log = openSync(join(logs, `${name}-${commit}.log`), 'w');
    const env = { ...process.env, NODE_COMPILE_CACHE: undefined, OUT: mkdtempSync(`${folder}-out-`) };
    const startMs = performance.now();
    const { status } = spawnSync('bash', ['-c', command], {
      cwd: folder,
      env,
      stdio: ['ignore', log, log],
      timeout: commandMsMax,
    });
    closeSync(log);
    return { seconds: (performance.now() - startMs) / 1_000, exitCode: status };
  }
}

/** Prints the median times, and the median of each pair's ratio. */
export function printMedians(name: string, pairs: readonly Pair[]): void {
  const seconds = (side: keyof Pair): string => median(pairs.map((pair) => pair[side].seconds)).toFixed(1);
  const ratio = median(pairs.map(({ base, head }) => head.seconds / base.seconds)).toFixed(2);
  print(`${name}, median of ${pairs.length}: ${seconds('base')} s → ${seconds('head')} s, ratio ${ratio}`);
}
