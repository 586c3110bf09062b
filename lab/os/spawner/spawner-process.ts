import { spawn, type ChildProcess } from 'node:child_process';
import { LabError } from '../../support/lab-error.ts';
import { siblingModule } from '../../support/sibling-module.ts';
import type { ProcessGroup } from '../process-group.ts';
import type { ChildExit, Spawn, SpawnRequest } from './spawn.ts';

export type SpawnerMessage = readonly [id: number, request: SpawnRequest | 'kill'];

/** The last event of each request is `closed`. */
export type SpawnerEvent =
  | { readonly kind: 'started'; readonly group: ProcessGroup }
  | { readonly kind: 'output'; readonly descriptor: number; readonly latin1: string }
  | { readonly kind: 'exited'; readonly exit: ChildExit }
  | { readonly kind: 'failed'; readonly reason: string }
  | { readonly kind: 'closed' };

/**
 * A small process that starts children for the lab. A fork copies the parent's page tables, and blocks its event loop
 * until the child has had a CPU. In a lab with many clusters, that would be the largest cost and the main cause of
 * stalls. Neither this process nor its children keep the lab alive.
 */
export class SpawnerProcess implements Disposable {
  /** Resolves when the process has exited, or could not be started. */
  readonly ended: Promise<void>;
  readonly #process: ChildProcess;
  readonly #listeners = new Map<number, (event: SpawnerEvent) => void>();
  #lastId = 0;
  #whyEnded: string | undefined;

  constructor() {
    const { NODE_OPTIONS: _, ...env } = process.env;
    this.#process = spawn(
      process.execPath,
      ['--max-semi-space-size=1', siblingModule(import.meta.url, './main')],
      {
        detached: true,
        stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
        env,
      },
    );
    this.#process.on('message', ([id, event]: [number, SpawnerEvent]) => this.#listeners.get(id)?.(event));
    this.ended = new Promise<string>((resolve) => {
      this.#process.on('error', ({ message }) => resolve(message));
      this.#process.on('exit', (code, signal) => resolve(signal ?? `exit code ${code}`));
    }).then((how) => this.#failAll(`the process through which the lab starts its nodes has ended (${how})`));
    this.#process.unref();
    this.#process.channel?.unref();
  }

  readonly spawn: Spawn = async (request, onOutput) => {
    if (this.#whyEnded !== undefined) throw new LabError('environment', this.#whyEnded);
    const id = ++this.#lastId;
    const started = Promise.withResolvers<ProcessGroup>();
    const exited = Promise.withResolvers<ChildExit>();
    const closed = Promise.withResolvers<boolean>();
    exited.promise.catch(() => undefined);
    this.#listeners.set(id, (event) => {
      if (event.kind === 'started') started.resolve(event.group);
      else if (event.kind === 'output') onOutput(event.descriptor, Buffer.from(event.latin1, 'latin1'));
      else if (event.kind === 'exited') exited.resolve(event.exit);
      else if (event.kind === 'closed') closed.resolve(this.#listeners.delete(id));
      else for (const { reject } of [started, exited]) reject(new LabError('environment', event.reason));
    });
    this.#send([id, request]);
    const group = await started.promise;
    return { group, exited: exited.promise, closed: closed.promise, kill: () => this.#send([id, 'kill']) };
  };

  [Symbol.dispose](): void {
    if (this.#process.connected) this.#process.disconnect();
  }

  /** A message is lost only if the process is gone, which `ended` reports. */
  #send(message: SpawnerMessage): void {
    if (this.#process.connected) this.#process.send(message, () => undefined);
  }

  #failAll(reason: string): void {
    this.#whyEnded = reason;
    for (const listener of this.#listeners.values()) {
      listener({ kind: 'failed', reason });
      listener({ kind: 'closed' });
    }
  }
}
