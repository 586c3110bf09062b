/** Folders on their way to another machine: packed, named by their content, and left in Redis for a while. */
import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { Redis } from 'ioredis';
import { LabError } from '../../support/lab-error.ts';
import { layCopy } from '../submission/copy-submission.ts';

/** A parcel is one value of Redis, which takes 512 MiB and holds it in memory. */
const bytesMax = 256 * 2 ** 20;
const keptSeconds = 3_600;
const tryAgainMs = 1_000;

const keyOf = (name: string): string => `raft-lab:parcel:${name}`;

export type Parcels = ReturnType<typeof parcelsIn>;

/** @param over once it is aborted, a parcel that Redis refuses is given up */
export function parcelsIn(redis: Redis, over: AbortSignal, onRefusal: (error: unknown) => void) {
  return {
    /**
     * Resolves with the parcel's name. Redis refuses it while its memory is full: then this waits, since a build
     * or a run must not be lost for that.
     * @param leftOut names of files and folders that are not packed, at any depth
     * @throws LabError `store` if the folder is too large
     */
    async send(folder: string, leftOut: readonly string[] = []): Promise<string> {
      const exclude = leftOut.map((name) => `--exclude=${name}`);
      const packed = await tar(`pack ${folder}`, ['-C', folder, ...exclude, '-czf', '-', '.']);
      const name = hash('sha256', packed).slice(0, 32);
      for (let attempt = 1; ; attempt += 1) {
        try {
          await redis.set(keyOf(name), packed, 'EX', keptSeconds);
          return name;
        } catch (error) {
          if (over.aborted) throw error;
          if (attempt === 1) onRefusal(error);
          await sleep(tryAgainMs);
        }
      }
    },

    /** Whether the parcel is there, and will be for a while. */
    async keep(name: string): Promise<boolean> {
      return (await redis.expire(keyOf(name), keptSeconds)) === 1;
    },

    /** Unpacks it into a folder, which is made. False if it is not there any more. */
    async open(name: string, into: string): Promise<boolean> {
      const packed = await redis.getBuffer(keyOf(name));
      if (packed === null) return false;
      await mkdir(into, { recursive: true });
      // Links are made last and never followed, so that nothing lands beside the folder.
      await tar(`unpack a parcel into ${into}`, ['-C', into, '-xzof', '-'], packed);
      return true;
    },

    /** Unpacks a copy of a submission and puts it in its place, whole. False as above. */
    async openCopy(name: string, to: string): Promise<boolean> {
      if (!(await this.keep(name))) return false;
      await layCopy(to, (half) => this.open(name, half));
      return true;
    },

    async drop(name: string): Promise<void> {
      await redis.del(keyOf(name));
    },
  };
}

/**
 * Resolves with the output of `tar`.
 * @param what for the error: `pack …`
 */
async function tar(what: string, args: readonly string[], input?: Buffer): Promise<Buffer> {
  const running = promisify(execFile)('tar', args, { encoding: 'buffer', maxBuffer: bytesMax });
  running.child.stdin?.on('error', () => undefined).end(input);
  try {
    return (await running).stdout;
  } catch (cause) {
    const { code, stderr } = cause as { readonly code: unknown; readonly stderr?: Buffer };
    if (code === 'ENOENT')
      throw new LabError('environment', `cannot ${what}: this machine has no tar.`, { cause });
    const tooLarge = `packed, it has more than ${bytesMax / 2 ** 20} MiB, which no queue carries. Grade it without --queue.`;
    const why = code === 'ERR_CHILD_PROCESS_STDIO_MAXBUFFER' ? tooLarge : String(stderr ?? cause).trim();
    throw new LabError('store', `cannot ${what}: ${why}`);
  }
}
