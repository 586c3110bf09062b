/** Runs a node as a process: reads the environment, handles signals and sets the exit code. */
import { flushCompileCache } from 'node:module';
import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { pino } from 'pino';
import { InvariantViolation } from '../core/assert.ts';
import { readSettings, type Settings, SettingsError } from '../settings.ts';
import { StorageError } from '../storage/storage.ts';
import type { Composition } from './composition.ts';
import { startNode } from './start-node.ts';
import { traced, type TraceLine } from './trace.ts';

const exitCodes = { stopped: 0, failed: 1, usage: 64 } as const;
/**
 * Time limit for a graceful shutdown. When the limit expires, the node exits without finishing, because it
 * must exit within 5 s of SIGTERM.
 */
const stopLimitMs = 4_000;
/**
 * How long a leader that is shutting down waits for its leadership transfer. A transfer normally takes
 * milliseconds, but never completes without a quorum.
 */
const handOverLimitMs = 1_500;
const handOverPollMs = 5;

/** Runs a node with the given components until SIGTERM or SIGINT, then exits the process. */
export async function runNode(composition: Composition): Promise<never> {
  let settings: Settings;
  try {
    settings = readSettings(process.env);
  } catch (error) {
    if (!(error instanceof SettingsError)) throw error;
    process.stderr.write(`${error.message}\n`);
    process.exit(exitCodes.usage);
  }
  // Node writes its compile cache (`NODE_COMPILE_CACHE`) at exit, which a killed node never reaches.
  flushCompileCache();
  const logger = pino({ base: { node: settings.id } });
  try {
    const parts = settings.trace ? traced(composition, tracePrinter()) : composition;
    const { node, resources, failure } = await startNode(settings, parts, logger);
    // Under test, a node lives for seconds, which is too short to repay V8's most expensive compiler for all but the
    // hottest code. On the command line, this flag would invalidate the compile cache.
    if (Number.parseInt(process.versions.node) >= 22)
      setFlagsFromString('--invocation-count-for-turbofan=30000');
    const signal = new Promise<'stop'>((resolve) => {
      for (const name of ['SIGTERM', 'SIGINT'] as const) process.once(name, () => resolve('stop'));
    });
    const end = await Promise.race([signal, failure.then((error) => ({ error }))]);
    if (end !== 'stop') {
      // Dump the node's status at the time of the fatal error.
      logger.fatal({ err: end.error, status: node.status }, describe(end.error));
      process.exit(exitCodes.failed);
    }
    logger.info('stopping');
    setTimeout(() => process.exit(exitCodes.stopped), stopLimitMs).unref();
    node.handOver();
    const untilMs = performance.now() + handOverLimitMs;
    while (node.status.role === 'leader' && performance.now() < untilMs) await sleep(handOverPollMs);
    await resources[Symbol.asyncDispose]();
    process.exit(exitCodes.stopped);
  } catch (error) {
    logger.fatal({ err: error }, describe(error));
    process.exit(exitCodes.failed);
  }
}

/**
 * Returns a function that prints trace lines synchronously, so that none is lost if the process is killed. The entries
 * that are applied together take one write. Their responses wait for promises, so the lines still come first.
 */
function tracePrinter(): (lines: readonly TraceLine[]) => void {
  let waiting = '';
  const flush = (): void => {
    if (waiting !== '') process.stdout.write(waiting);
    waiting = '';
  };
  return (lines) => {
    if (waiting === '') queueMicrotask(flush);
    for (const line of lines) waiting += `${JSON.stringify(line)}\n`;
    if (lines.some(({ raft }) => raft !== 'apply')) flush();
  };
}

function describe(error: unknown): string {
  if (error instanceof StorageError || error instanceof InvariantViolation) return error.message;
  return `Fatal error: ${error instanceof Error ? error.message : String(error)}`;
}
