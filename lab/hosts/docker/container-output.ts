import { Writable, type Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { constants } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import { retry } from '../../support/retry.ts';
import type { NodeEnd } from '../supervisor/node-host.ts';
import { dial, engineStatus } from './engine.ts';
import { signalOfExitCode } from '../../os/signal-of-exit-code.ts';

/**
 * How long to wait for the last output after the container exits. A stuck stream must not delay reporting the
 * exit.
 */
const lastOutputLimitMs = 1_000;
/**
 * The maximum number of attempts at the `wait` request. They span about ten seconds, which is enough for the
 * container engine to restart.
 */
const waitsMax = 40;
const waitAgainMs = 250;
/**
 * The exit code to assume if the container was removed while the lab waited for its exit. Removal sends
 * SIGKILL.
 */
const killedCode = 128 + constants.signals.SIGKILL;

export interface ContainerEnd extends NodeEnd {
  /** The exit code as the container engine reports it: 128 + n if the process was killed by signal n. */
  readonly code: number;
  readonly isOutOfMemory: boolean;
}

export interface OutputSink {
  write(chunk: Buffer): void;
}

/**
 * Attaches to a container before it starts, and sends its output to `log`. Testcontainers' log consumer
 * cannot be used: it reads the container engine's log files, which `limits.ts` turns off.
 * @returns a function to call after the container has started. The function's promise resolves when the
 * container has exited and all output has arrived. The promise never rejects.
 */
export async function captureOutput(
  engine: Docker,
  container: Docker.Container,
  log: OutputSink,
): Promise<() => Promise<ContainerEnd>> {
  const stream = await container.attach({ stream: true, stdout: true, stderr: true });
  const sink = new Writable({
    write: (chunk: Buffer, _encoding, done) => {
      log.write(chunk);
      done();
    },
  });
  const recorded = new Promise<void>((resolve) => {
    for (const event of ['end', 'close', 'error']) stream.once(event, () => resolve());
  });
  engine.modem.demuxStream(stream, sink, sink);
  return () => endOf(container, recorded);
}

async function endOf(container: Docker.Container, recorded: Promise<void>): Promise<ContainerEnd> {
  // If the connection to the container engine breaks, repeat the `wait` request. It returns at once if the
  // container has exited meanwhile.
  const mayRepeat = (error: unknown, waits: number) => engineStatus(error) === undefined && waits < waitsMax;
  const code = await retry(() => exitCodeOf(container), mayRepeat, waitAgainMs).catch(() => killedCode);
  await Promise.race([recorded, sleep(lastOutputLimitMs, undefined, { ref: false })]);
  const isOutOfMemory = await container.inspect().then(
    (inspection) => inspection.State.OOMKilled,
    () => false,
  );
  return containerEndOf(code, isOutOfMemory);
}

export function containerEndOf(code: number, isOutOfMemory: boolean): ContainerEnd {
  return { code, signal: signalOfExitCode(code), isOutOfMemory };
}

/**
 * Waits for the container's exit code. dockerode's `container.wait()` is not used, because it can hang. The
 * container engine sends the response headers at once, but the body only when the container exits. If the
 * connection breaks in between, `wait()` never settles.
 */
async function exitCodeOf(container: Docker.Container): Promise<number> {
  const response = await dial(container, {
    path: `/containers/${container.id}/wait?`,
    method: 'POST',
    isStream: true,
    statusCodes: { 200: true, 404: 'no such container', 500: 'server error' },
  });
  return ((await json(response as Readable)) as { readonly StatusCode: number }).StatusCode;
}
