/** Processes and ports as Linux shows them in /proc; nothing without /proc. */
import { readFileSync, readdirSync } from 'node:fs';
import { constants } from 'node:os';

export interface ProcessStat {
  readonly pid: number;
  /** One letter: R, S, D, T (stopped), Z (a zombie), X. */
  readonly state: string;
  readonly processGroup: number;
  /** In clock ticks since boot: with the pid it identifies a process for good, as a pid alone does not. */
  readonly startTime: number;
}

/** A file below /proc; empty if it is not there, or is another user's. */
function readProc(path: string): string {
  try {
    return readFileSync(`/proc/${path}`, 'latin1');
  } catch {
    return '';
  }
}

/** Undefined without such a process. */
export function readStat(pid: number): ProcessStat | undefined {
  const line = readProc(`${pid}/stat`);
  if (line === '') return undefined;
  // The second field, the command, is in parentheses and may hold anything. So count from the last
  // parenthesis.
  const [state = '', , processGroup = '', ...rest] = line.slice(line.lastIndexOf(')') + 2).split(' ');
  return { pid, state, processGroup: Number(processGroup), startTime: Number(rest[16]) };
}

/** Every process whose life is not over: zombies, which only wait for their parent, are left out. */
export function livingProcesses(): ProcessStat[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map((name) => readStat(Number(name)))
    .filter((stat) => stat !== undefined)
    .filter(({ state }) => state !== 'Z' && state !== 'X');
}

/** Whether a process was started with `variable`, a `NAME=value`, in its environment. */
export function hasInEnvironment(pid: number, variable: string): boolean {
  return readProc(`${pid}/environ`).split('\0').includes(variable);
}

/**
 * The user that started a process, also if the program changes its user later. Undefined without that
 * process.
 */
export function realUserOf(pid: number): number | undefined {
  const user = /^Uid:\s+(\d+)/m.exec(readProc(`${pid}/status`))?.[1];
  return user === undefined ? undefined : Number(user);
}

/** Whether a program has an answer of its own to a signal. */
export function catchesSignal(pid: number, signal: NodeJS.Signals): boolean {
  const caught = /^SigCgt:\s+([\da-f]+)/m.exec(readProc(`${pid}/status`))?.[1] ?? '0';
  return ((BigInt(`0x${caught}`) >> BigInt(constants.signals[signal] - 1)) & 1n) === 1n;
}

/** Sends a signal; false if the process is gone. A negative number stands for a process group. */
export function signalTo(pid: number, signal: NodeJS.Signals): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}

type Range = readonly [first: number, last: number];

/** The ports that the system gives to outgoing connections, both ends included, without those that are kept. */
export interface OutgoingPorts {
  readonly range: Range;
  readonly kept: readonly Range[];
}

export function outgoingPorts(): OutgoingPorts {
  const [range = [32_768, 60_999] as const] = rangesIn('ip_local_port_range', /(\d+)\s+(\d+)/g);
  return { range, kept: rangesIn('ip_local_reserved_ports', /(\d+)(?:-(\d+))?/g) };
}

function rangesIn(setting: string, pattern: RegExp): Range[] {
  const text = readProc(`sys/net/ipv4/${setting}`);
  return [...text.matchAll(pattern)].map(([, first, last = first]) => [Number(first), Number(last)]);
}

/**
 * For how long, in all, something on this machine has waited for a processor. Linux tells it in microseconds;
 * elsewhere nothing is known of it.
 */
export function processorWaitMs(): number {
  return Number(/^some .*total=(\d+)/.exec(readProc('pressure/cpu'))?.[1] ?? 0) / 1e3;
}
