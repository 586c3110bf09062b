/** Three fresh members on loopback, each a process with its disk, and the load that wrk puts on them. */
import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { reservePorts } from '../../lab/cluster/process/ports.ts';
import { seededDraw } from '../../checker/testing/draw.ts';
import type { Place, Request, System } from './systems.ts';

export type Operation = 'put' | 'get';

export interface Figures {
  readonly opsPerSecond: number;
  readonly p99Ms: number;
  /** Processor time of all members together for one operation. Other work on the machine hardly moves it. */
  readonly cpuMicrosPerOp: number;
}

/** The last line of wrk's output, written by `load.lua`. */
type Load = Record<'answered' | 'seconds' | 'p99Ms' | 'errors', number>;

export const workload = { members: 3, keys: 1_000, valueBytes: 100, differentPuts: 4_096 } as const;

const host = '127.0.0.1';
const startLimitMs = 120_000;
const pollMs = 50;
const answerLimitMs = 3_000;
/** Of Linux's `/proc/PID/stat`: the fields after the command's name, and the unit of its times. */
const [userTimeField, systemTimeField] = [11, 12];
const msPerClockTick = 10;

export class Cluster implements Disposable {
  readonly system: System;
  readonly #directory: string;
  readonly #places: readonly Place[];
  readonly #members: readonly ChildProcess[];

  private constructor(system: System, directory: string, places: readonly Place[]) {
    this.system = system;
    this.#directory = directory;
    this.#places = places;
    this.#members = places.map((place) => {
      const log = openSync(`${place.directory}.log`, 'a');
      const [command = '', ...argv] = system.command(place, places);
      const env = { PATH: process.env.PATH, ...system.environment(place, places) };
      return spawn(command, argv, { stdio: ['ignore', log, log], env });
    });
    // The processes end with this one, however it ends.
    process.once('exit', () => this[Symbol.dispose]());
  }

  /** Starts the members, and writes every key once. @param directory for data and logs; it is made. */
  static async start(system: System, directory: string): Promise<Cluster> {
    // The ports stay reserved until this process ends.
    const { first } = await reservePorts(2 * workload.members, undefined, Math.random);
    const places = Array.from({ length: workload.members }, (_, at): Place => {
      const id = `n${at + 1}`;
      // etcd wants its directory closed to others.
      mkdirSync(join(directory, id), { recursive: true, mode: 0o700 });
      return {
        id,
        directory: join(directory, id),
        peer: `${host}:${first + at}`,
        client: `${host}:${first + workload.members + at}`,
      };
    });
    const cluster = new Cluster(system, directory, places);
    const [leader = ''] = await cluster.#serving();
    const draw = seededDraw(1);
    const keys = Array.from({ length: workload.keys }, (_, at) => `key-${String(at).padStart(6, '0')}`);
    const value = (): string =>
      Array.from({ length: workload.valueBytes }, () => draw(36).toString(36)).join('');
    for (const key of keys) await ask(leader, system.put(key, value()));
    const anyKey = (): string => keys[draw(keys.length)] ?? '';
    const puts = Array.from({ length: workload.differentPuts }, () => system.put(anyKey(), value()));
    writeFileSync(join(directory, 'put'), puts.map(inBytes).join('\0'));
    writeFileSync(join(directory, 'get'), keys.map((key) => inBytes(system.get(key))).join('\0'));
    return cluster;
  }

  /** A closed loop: each client has one request open. @throws Error if a request was not answered with 200. */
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
    const { answered, p99Ms, errors } = load;
    if (errors > 0 || answered === 0)
      throw new Error(`${this.system.name}: ${errors} failed requests beside ${answered} answers`);
    return { opsPerSecond: answered / load.seconds, p99Ms, cpuMicrosPerOp: (cpuMs * 1_000) / answered };
  }

  /** The members' addresses, the leader's first, once each of them answers a linearizable read. */
  async #serving(): Promise<readonly string[]> {
    const members = this.#places.map(({ client }) => client);
    const deadline = performance.now() + startLimitMs;
    while (performance.now() < deadline) {
      this.#assertRuns();
      const statuses = await Promise.all(members.map((member) => ask(member, this.system.status)));
      const leader = statuses.findIndex((status) => status !== null && this.system.isLeader(status));
      const reads = await Promise.all(members.map((member) => ask(member, this.system.get('key-000000'))));
      if (leader >= 0 && reads.every((read) => read !== null))
        return [...members.slice(leader), ...members.slice(0, leader)];
      await new Promise((resolve) => setTimeout(resolve, pollMs));
    }
    throw new Error(`${this.system.name} did not serve within ${startLimitMs / 1_000} s`);
  }

  #assertRuns(): void {
    this.#members.forEach(({ exitCode, signalCode }, at) => {
      if (exitCode === null && signalCode === null) return;
      const output = readFileSync(`${this.#places[at]?.directory}.log`, 'utf8').slice(-2_000);
      throw new Error(`A member of ${this.system.name} ended with ${exitCode ?? signalCode}:\n${output}`);
    });
  }

  #cpuMs(): number {
    const ticks = this.#members.map(({ pid }) => {
      const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
      const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
      return Number(fields[userTimeField]) + Number(fields[systemTimeField]);
    });
    return ticks.reduce((sum, each) => sum + each, 0) * msPerClockTick;
  }

  /** SIGTERM, since a profiler writes its file at an orderly end. */
  [Symbol.dispose](): void {
    for (const member of this.#members) member.kill();
  }
}

/** The body of an answer with 200, or null. */
async function ask(member: string, { method, path, body }: Request): Promise<string | null> {
  try {
    const signal = AbortSignal.timeout(answerLimitMs);
    const headers = { 'content-type': 'application/json' };
    const init = body === undefined ? {} : { headers, body: JSON.stringify(body) };
    const answer = await fetch(`http://${member}${path}`, { method, signal, ...init });
    const text = await answer.text();
    return answer.ok ? text : null;
  } catch {
    return null;
  }
}

function inBytes({ method, path, body }: Request): string {
  const content = body === undefined ? '' : JSON.stringify(body);
  const headers = ['host: bench', 'content-type: application/json', `content-length: ${content.length}`];
  return [`${method} ${path} HTTP/1.1`, ...headers, '', content].join('\r\n');
}
