/**
 * Transfers folders between machines as bundles: tar archives, named by their hash and stored in Redis with a
 * TTL.
 */
import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Redis } from 'ioredis';
import { LabError } from '../../../support/lab-error.ts';
import { replaceCopy } from '../submission/copy-submission.ts';

/** Maximum size of a bundle. A bundle is one Redis value, and Redis limits values to 512 MiB in memory. */
const bytesMax = 256 * 2 ** 20;
/** A bundle in use is refreshed, so this only frees those that a killed process has left. */
const ttlSeconds = 3_600;
/** Spares a Redis that is in trouble, and is short beside a task. */
const retryDelayMs = 1_000;

const keyOf = (name: string): string => `raft-lab:parcel:${name}`;

export type BundleStore = ReturnType<typeof createBundleStore>;

/** @param shutdown once it is aborted, an upload that Redis rejects is no longer retried */
export function createBundleStore(redis: Redis, shutdown: AbortSignal, onRejected: (error: unknown) => void) {
  return {
    /**
     * Uploads a folder and resolves with the bundle's name. Retries while Redis rejects the write, as it does
     * when it is out of memory, so that a finished build or run is not lost.
     * @param excludedNames names of files and folders to leave out, at any depth
     * @throws LabError `store` if the folder is too large
     */
    async upload(folder: string, excludedNames: readonly string[] = []): Promise<string> {
      const exclude = excludedNames.map((name) => `--exclude=${name}`);
      const packed = await tar(`pack ${folder}`, ['-C', folder, ...exclude, '-czf', '-', '.']);
      const name = hash('sha256', packed).slice(0, 32);
      for (let attempt = 1; ; attempt += 1) {
        try {
          await redis.set(keyOf(name), packed, 'EX', ttlSeconds);
          return name;
        } catch (error) {
          if (shutdown.aborted) throw error;
          if (attempt === 1) onRejected(error);
          await sleep(retryDelayMs);
        }
      }
    },

    /** Resets the bundle's TTL. Returns false if the bundle no longer exists. */
    async refresh(name: string): Promise<boolean> {
      return (await redis.expire(keyOf(name), ttlSeconds)) === 1;
    },

    /** Creates the folder and extracts the bundle into it. Returns false if the bundle no longer exists. */
    async download(name: string, into: string): Promise<boolean> {
      const packed = await redis.getBuffer(keyOf(name));
      if (packed === null) return false;
      await mkdir(into, { recursive: true });
      // tar creates links last and never follows them, so nothing is written outside the folder.
      await tar(`unpack a bundle into ${into}`, ['-C', into, '-xzof', '-'], packed);
      return true;
    },

    /**
     * Downloads a built submission into a temporary folder, then renames that folder to `to`. Returns false
     * if the bundle no longer exists.
     */
    async downloadCopy(name: string, to: string): Promise<boolean> {
      if (!(await this.refresh(name))) return false;
      await replaceCopy(to, (temporary) => this.download(name, temporary));
      return true;
    },

    async remove(name: string): Promise<void> {
      await redis.del(keyOf(name));
    },
  };
}

/**
 * Resolves with the output of `tar`.
 * @param what the action, for error messages, such as `pack FOLDER`
 */
async function tar(what: string, args: readonly string[], input?: Buffer): Promise<Buffer> {
  const running = promisify(execFile)('tar', args, { encoding: 'buffer', maxBuffer: bytesMax });
  running.child.stdin?.on('error', () => undefined).end(input);
  try {
    return (await running).stdout;
  } catch (cause) {
    const { code, stderr } = cause as { readonly code: unknown; readonly stderr?: Buffer };
    if (code === 'ENOENT')
      throw new LabError('environment', `cannot ${what}: tar is not installed on this machine.`, { cause });
    const tooLarge = `it exceeds the queue's limit of ${bytesMax / 2 ** 20} MiB when compressed. Grade it without --queue.`;
    const why = code === 'ERR_CHILD_PROCESS_STDIO_MAXBUFFER' ? tooLarge : String(stderr ?? cause).trim();
    throw new LabError('store', `cannot ${what}: ${why}`);
  }
}
