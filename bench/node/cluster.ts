/**
 * Starts a three-member cluster on loopback, with one process and data directory per member, and loads it
 * with wrk.
 */
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cpuMsOf } from '../../lab/os/proc.ts';
import { reservePorts } from '../../lab/hosts/process/ports.ts';
import { seededDraw } from '../../checker/testing/draw.ts';
import type { Member, Request, System } from './systems.ts';

export type Operation = 'put' | 'get';

export interface Figures {
  readonly opsPerSecond: number;
  readonly p99Ms: number;
  /** Total CPU time of all members per operation. It is barely affected by other load on the machine. */
  readonly cpuMicrosPerOp: number;
}

/** The last line of wrk's output, written by `load.lua`. */
type Load = Record<'completed' | 'seconds' | 'p99Ms' | 'errors', number>;

export const workload = { members: 3, keys: 1_000, valueBytes: 100, differentPuts: 4_096 } as const;

const host = '127.0.0.1';
const startLimitMs = 120_000;
const pollMs = 50;
const responseTimeoutMs = 3_000;

export class Cluster implements Disposable {
  readonly system: System;
  readonly #directory: string;
  readonly #configs: readonly Member[];
  readonly #members: readonly ChildProcess[];

  private constructor(system: System, directory: string, configs: readonly Member[]) {
    this.system = system;
    this.#directory = directory;
    this.#configs = configs;
    this.#members = configs.map((member) => {
      const log = openSync(`${member.directory}.log`, 'a');
      const [command = '', ...argv] = system.command(member, configs);
      const env = { PATH: process.env.PATH, ...system.environment(member, configs) };
      return spawn(command, argv, { stdio: ['ignore', log, log], env });
    });
    // Stop the members whenever this process exits.
    process.once('exit', () => this[Symbol.dispose]());
  }

  /** Starts the members and writes every key once. @param directory for data and logs; created if missing. */
  static async start(system: System, directory: string): Promise<Cluster> {
    // The ports stay reserved until this process exits.
    const { first } = await reservePorts(2 * workload.members, undefined, Math.random);
    const configs = Array.from({ length: workload.members }, (_, at): Member => {
      const id = `n${at + 1}`;
      // etcd requires that other users cannot access its data directory.
      mkdirSync(join(directory, id), { recursive: true, mode: 0o700 });
      return {
        id,
        directory: join(directory, id),
        peer: `${host}:${first + at}`,
        client: `${host}:${first + workload.members + at}`,
      };
    });
    const cluster = new Cluster(system, directory, configs);
    const [leader = ''] = await cluster.#serving();
    const draw = seededDraw(1);
    const keys = Array.from({ length: workload.keys }, (_, at) => `key-${String(at).padStart(6, '0')}`);
    const value = (): string =>
      Array.from({ length: workload.valueBytes }, () => draw(36).toString(36)).join('');
    for (const key of keys) await send(leader, system.put(key, value()));
    const anyKey = (): string => keys[draw(keys.length)] ?? '';
    const puts = Array.from({ length: workload.differentPuts }, () => system.put(anyKey(), value()));
    writeFileSync(join(directory, 'put'), puts.map(inBytes).join('\0'));
    writeFileSync(join(directory, 'get'), keys.map((key) => inBytes(system.get(key))).join('\0'));
    return cluster;
  }

  /** Runs a closed loop with one open request per client. @throws Error if any response is not a 200. */
  async measure(operation: Operation, clients: number, seconds: number): Promise<Figures> {
    const members = await this.#serving();
    const threads = Math.min(clients, members.length);
    const cpuBefore = this.#cpuMs();
    const { stdout } = await promisify(execFile)('wrk', [
      ...[`-t${threads}`, `-c${clients}`, `-d${seconds}s`, '--timeout=10s'],
      ...['-s', join(import.meta.dirname, 'load.lua'), `http://${members[0]}`, '--'],
      ...[join(this.#directory, operation), ...members.map((member) => member.split(':')[1] ?? '')],
    ]);
    const cpuMs = this.#cpuMs() - cpuBefore;
    const load = JSON.parse(stdout.slice(stdout.lastIndexOf('\n{'))) as Load;
    const { completed, p99Ms, errors } = load;
    if (errors > 0 || completed === 0)
      throw new Error(`${this.system.name}: ${errors} requests failed and ${completed} completed`);
    return { opsPerSecond: completed / load.seconds, p99Ms, cpuMicrosPerOp: (cpuMs * 1_000) / completed };
  }

  /** Waits until every member serves a linearizable read, and returns their addresses, the leader's first. */
  async #serving(): Promise<readonly string[]> {
    const members = this.#configs.map(({ client }) => client);
    const deadline = performance.now() + startLimitMs;
    while (performance.now() < deadline) {
      this.#assertRuns();
      const statuses = await Promise.all(members.map((member) => send(member, this.system.status)));
      const leader = statuses.findIndex((status) => status !== null && this.system.isLeader(status));
      const reads = await Promise.all(members.map((member) => send(member, this.system.get('key-000000'))));
      if (leader >= 0 && reads.every((read) => read !== null))
        return [...members.slice(leader), ...members.slice(0, leader)];
      await new Promise((resolve) => setTimeout(resolve, pollMs));
    }
    throw new Error(`${this.system.name} did not serve within ${startLimitMs / 1_000} s`);
  }

  #assertRuns(): void {
    this.#members.forEach(({ exitCode, signalCode }, at) => {
      if (exitCode === null && signalCode === null) return;
      const output = readFileSync(`${this.#configs[at]?.directory}.log`, 'utf8').slice(-2_000);
      throw new Error(`A member of ${this.system.name} exited with ${exitCode ?? signalCode}:\n${output}`);
    });
  }

  #cpuMs(): number {
    return this.#members.reduce((sum, { pid = 0 }) => sum + (cpuMsOf(pid) ?? NaN), 0);
  }

  /**
   * Stops the members with SIGTERM instead of SIGKILL, since the CPU profiler writes its file only on a clean
   * exit.
   */
  [Symbol.dispose](): void {
    for (const member of this.#members) member.kill();
  }
}

/** Returns the body of a successful response, or null. */
async function send(member: string, { method, path, body }: Request): Promise<string | null> {
  try {
    const signal = AbortSignal.timeout(responseTimeoutMs);
    const headers = { 'content-type': 'application/json' };
    const init = body === undefined ? {} : { headers, body: JSON.stringify(body) };
    const response = await fetch(`http://${member}${path}`, { method, signal, ...init });
    const text = await response.text();
    return response.ok ? text : null;
  } catch {
    return null;
  }
}

function inBytes({ method, path, body }: Request): string {
  const content = body === undefined ? '' : JSON.stringify(body);
  const headers = ['host: bench', 'content-type: application/json', `content-length: ${content.length}`];
  return [`${method} ${path} HTTP/1.1`, ...headers, '', content].join('\r\n');
}
