import { spawn, type ChildProcessByStdio } from 'node:child_process';
import { Socket } from 'node:net';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { clearTimeout, setTimeout } from 'node:timers';
import { LabError } from '../../support/lab-error.ts';
import { siblingModule } from '../../support/sibling-module.ts';
import { clear, type Leftover, type WatchdogMessage } from './clear.ts';

/**
 * How long the watchdog may take to respond. It is generous, because starting a process can be slow on a busy
 * machine.
 */
const responseTimeoutMs = 120_000;
/**
 * How long an unused watchdog waits for the next cluster. Jest loads this module again for each test file, so
 * without a limit a worker would collect idle watchdogs.
 */
const idleMs = 10_000;

/** The cleanup depends on variables such as TMPDIR and DOCKER_HOST, so each environment has its own watchdog. */
const byEnvironment = new Map<string, WatchdogProcess>();

/**
 * The lab's end of the pipe to `main.ts`. The child keeps the lab alive only while the lab waits for its
 * response. If the child is killed, the next `join` starts another, which takes over all registrations.
 */
export class WatchdogProcess {
  readonly #environment: NodeJS.ProcessEnv;
  readonly #leftovers = new Map<number, Leftover>();
  /** For each pending request, a function that takes undefined or the reason why no response will come. */
  readonly #requests = new Map<number, (problem?: string) => void>();
  #child: ChildProcessByStdio<Writable, Readable, null> | undefined;
  #lastId = 0;
  #users = 0;
  #idleTimer: NodeJS.Timeout | undefined;

  private constructor(environment: NodeJS.ProcessEnv) {
    this.#environment = environment;
  }

  /** Resolves with a watchdog that has just responded. Call `leave` when it is no longer needed. */
  static async join(): Promise<WatchdogProcess> {
    // NODE_OPTIONS may contain a test runner's or debugger's options for the lab's own process.
    const { NODE_OPTIONS: _, ...environment } = process.env;
    const key = JSON.stringify(environment);
    const shared = byEnvironment.get(key) ?? new WatchdogProcess(environment);
    byEnvironment.set(key, shared);
    shared.#users++;
    clearTimeout(shared.#idleTimer);
    // A child that has just been killed fails the first request. The second one starts its successor.
    const problem = (await shared.#request([])) && (await shared.#request([]));
    if (problem === undefined) return shared;
    await shared.leave([]);
    throw new LabError('environment', `the watchdog could not be started: ${problem}`);
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  guard(leftover: Leftover): number {
    const id = ++this.#lastId;
    this.#leftovers.set(id, leftover);
    this.#send({ guard: leftover, id });
    return id;
  }

  release(id: number): void {
    this.#leftovers.delete(id);
    this.#send({ release: id });
  }

  /** Resolves when the resources with these ids have been cleaned up. */
  async leave(ids: readonly number[]): Promise<void> {
    if (ids.length > 0 && (await this.#request(ids)) !== undefined)
      await clear(ids.flatMap((id) => this.#leftovers.get(id) ?? []));
    for (const id of ids) this.#leftovers.delete(id);
    if (--this.#users > 0) return;
    this.#idleTimer = setTimeout(() => {
      this.#child?.stdin.end();
      this.#child = undefined;
    }, idleMs).unref();
  }

  /** Asks the child to clean up. Resolves with undefined when it has, or with the reason why it has not. */
  async #request(ids: readonly number[]): Promise<string | undefined> {
    const id = ++this.#lastId;
    const { promise, resolve } = Promise.withResolvers<string | undefined>();
    this.#requests.set(id, resolve);
    // This timer is what keeps the lab alive during the wait.
    const timer = setTimeout(resolve, responseTimeoutMs, 'it did not respond');
    try {
      if (this.#child === undefined) this.#spawn();
      this.#send({ clear: ids, id });
      return await promise;
    } finally {
      clearTimeout(timer);
      this.#requests.delete(id);
    }
  }

  #spawn(): void {
    const child = spawn(process.execPath, [siblingModule(import.meta.url, './main')], {
      // A separate Unix session protects the watchdog from the terminal's Ctrl-C and from signals to the
      // lab's process group.
      detached: true,
      stdio: ['pipe', 'pipe', 'ignore'],
      env: this.#environment,
    });
    const onEnd = (problem: string): void => {
      if (this.#child !== child) return;
      this.#child = undefined;
      for (const settle of this.#requests.values()) settle(problem);
    };
    this.#child = child;
    child.on('error', (error) => onEnd(error.message));
    // Without free descriptors, the child has no pipes either.
    if (child.pid === undefined) return;
    child.on('exit', (code, signal) => onEnd(`it exited with ${signal ?? `code ${code}`}`));
    child.stdin.on('error', () => undefined);
    createInterface({ input: child.stdout }).on('line', (id) => this.#requests.get(Number(id))?.());
    child.unref();
    for (const pipe of [child.stdin, child.stdout]) if (pipe instanceof Socket) pipe.unref();
    for (const [id, guard] of this.#leftovers) this.#send({ guard, id });
  }

  #send(message: WatchdogMessage): void {
    if (this.#child?.pid !== undefined) this.#child.stdin.write(`${JSON.stringify(message)}\n`);
  }
}
