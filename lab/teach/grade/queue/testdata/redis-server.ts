/** A real Redis server that a test can start, kill and restart. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export const password = 'test-password';

export class RedisServer implements AsyncDisposable {
  readonly url: string;
  readonly #port: number;
  readonly #folder: string;
  readonly #options: readonly string[];
  #child: ChildProcess | undefined;

  private constructor(port: number, folder: string, options: readonly string[]) {
    this.url = `redis://127.0.0.1:${port}`;
    this.#port = port;
    this.#folder = folder;
    this.#options = options;
  }

  /** @param options configuration lines; by default the server requires `password` */
  static async start(options: readonly string[] = [`requirepass ${password}`]): Promise<RedisServer> {
    const server = new RedisServer(
      await freePort(),
      await mkdtemp(join(tmpdir(), 'raft-lab-redis-')),
      options,
    );
    await server.start();
    return server;
  }

  async start(): Promise<void> {
    const fixed = ['bind 127.0.0.1', `port ${this.#port}`, `dir ${this.#folder}`, 'save ""'];
    // The configuration is passed on stdin, because command lines are visible to every user of a machine.
    const child = spawn('redis-server', ['-'], { stdio: ['pipe', 'pipe', 'ignore'] });
    child.stdin.end([...fixed, ...this.#options, ''].join('\n'));
    this.#child = child;
    for await (const chunk of child.stdout) if (String(chunk).includes('Ready to accept connections')) break;
  }

  async end(): Promise<void> {
    const ended = this.#child === undefined ? undefined : once(this.#child, 'exit');
    this.#child?.kill('SIGKILL');
    await ended;
    this.#child = undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.end();
    await rm(this.#folder, { recursive: true, force: true });
  }
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  await once(server, 'close');
  return port;
}
