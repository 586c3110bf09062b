import { spawn, type ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import { remoteSockets, type Sockets } from '../../../../network/proxy/sockets.ts';
import { siblingModule } from '../../../../support/sibling-module.ts';
import type { Namespace } from '../namespace.ts';

/**
 * A process in a router's namespace, which connects to the nodes and passes the sockets to the lab. Requests that no
 * fault may affect, such as status polls, then bypass the proxy. It does not keep the lab alive.
 */
export class Dialler implements Disposable {
  readonly #process: ChildProcess;
  readonly #sockets: Sockets;
  #hasEnded = false;

  constructor(router: Namespace) {
    const { NODE_OPTIONS: _, ...env } = process.env;
    const main = siblingModule(import.meta.url, './main');
    const [program, ...args] = [...router.entry(), process.execPath, '--max-semi-space-size=1', main];
    this.#process = spawn(program, args, {
      detached: true,
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
      env,
    });
    // These listeners come first, so that `dial` knows why its request has failed.
    for (const event of ['error', 'disconnect']) this.#process.on(event, () => (this.#hasEnded = true));
    this.#sockets = remoteSockets(this.#process);
    this.#process.unref();
    this.#process.channel?.unref();
  }

  /** Resolves with undefined if the process is gone, which must not look like a node's refusal. */
  async dial(address: string): Promise<Socket | undefined> {
    try {
      return await this.#sockets.dial(address);
    } catch (error) {
      if (this.#hasEnded || !this.#process.connected) return undefined;
      throw error;
    }
  }

  [Symbol.dispose](): void {
    this.#process.kill('SIGKILL');
  }
}
