/**
 * Finds out whether a build failed because of this machine, and not because of the submission. Each `why…` returns
 * the machine's problem with its remedy, or undefined if it finds none.
 */
import { constants, existsSync } from 'node:fs';
import { access, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import type { BuildEnd } from '../../cluster/build-watch.ts';
import { ownTemporaryFolder } from '../../cluster/process/work-folder.ts';

const freeBytesMin = 16 * 2 ** 20;

/** Go, Cargo and npm cannot build without a home for their caches, and cron jobs and autograders often have none. */
export async function ensureHome(environment: NodeJS.ProcessEnv = process.env): Promise<void> {
  const allows = (mode: number): Promise<boolean> =>
    access(environment.HOME ?? '', mode).then(
      () => true,
      () => false,
    );
  if (await allows(constants.W_OK)) return;
  const folder = await ownTemporaryFolder(`raft-lab-home-${process.getuid?.() ?? 0}`);
  // A read-only home may hold toolchains.
  if (await allows(constants.R_OK)) environment.XDG_CACHE_HOME ??= folder;
  else environment.HOME = folder;
}

/** The shell's and make's words for a program that is not in PATH, or only in folders that are closed to the user. */
const notFound =
  /^(?:\S*sh: (?:line )?(?:\d+: )?|make(?:\[\d+\])?: )([\w.+-]+): (?:(?:command )?not found|Permission denied|No such file or directory)$/im;

/** @param output of a build on this machine, in `copy` */
export function whyToolIsMissing(output: string, copy: string): string | undefined {
  const program = notFound.exec(output)?.[1];
  return program === undefined ? undefined : whyNotInstalled(program, copy);
}

/** A program without a path that the submission does not contain has to come from this machine. */
export function whyNotInstalled(program: string, copy: string): string | undefined {
  if (program.includes('/') || existsSync(join(copy, program))) return undefined;
  return `The submission's user finds no "${program}" on this machine. Install it for everybody and grade again, unless the submission has misspelled it.`;
}

export async function whyNoSpace(folders: readonly string[]): Promise<string | undefined> {
  for (const folder of folders) {
    const disk = await statfs(folder).catch(() => undefined);
    // Some file systems report no size at all.
    if (disk !== undefined && disk.blocks > 0 && disk.bavail * disk.bsize < freeBytesMin)
      return `The disk of ${folder} is full. Make room, and grade again.`;
  }
  return undefined;
}

const unreachableRegistry =
  /dial tcp|no such host|i\/o timeout|TLS handshake|toomanyrequests|connection (refused|reset)|Client\.Timeout|proxyconnect|Service Unavailable|ECONNRESET|ECONNREFUSED|EPIPE|socket hang up|no space left/i;

/** @param end of an image's build, whose `problem` is the engine's message */
export function whyEngineFailed({ problem = '' }: BuildEnd): string | undefined {
  // This message quotes the Dockerfile, which may contain any words.
  if (problem.includes('returned a non-zero code') || !unreachableRegistry.test(problem)) return undefined;
  return `The container engine or its registry failed: ${problem}. Check both, or pull the base image beforehand, and grade again.`;
}
