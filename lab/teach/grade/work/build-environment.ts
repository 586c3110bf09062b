/**
 * Detects builds that failed because of this machine and not because of the submission. Each `why…` function
 * returns the machine's problem and its remedy, or undefined if it finds none.
 */
import { constants, existsSync } from 'node:fs';
import { access } from 'node:fs/promises';
import { join } from 'node:path';
import type { BuildEnd } from '../../../hosts/build-watch.ts';
import { diskSpace } from '../../../os/limits/machine.ts';
import { ownTemporaryFolder } from '../../../os/work-folder.ts';

/** A compiler that fails on a full disk deletes its partial output, so the disk then has a little room again. */
const freeBytesMin = 16 * 2 ** 20;

/**
 * Provides a writable home folder. Go, Cargo and npm need one for their caches, and cron jobs and autograders
 * often have none.
 */
export async function ensureHome(environment: NodeJS.ProcessEnv = process.env): Promise<void> {
  const allows = (mode: number): Promise<boolean> =>
    access(environment.HOME ?? '', mode).then(
      () => true,
      () => false,
    );
  if (await allows(constants.W_OK)) return;
  const folder = await ownTemporaryFolder(`raft-lab-home-${process.getuid?.() ?? 0}`);
  // If the home folder is read-only, keep it, because it may contain toolchains. Redirect only the cache.
  if (await allows(constants.R_OK)) environment.XDG_CACHE_HOME ??= folder;
  else environment.HOME = folder;
}

/**
 * Matches the errors of sh and make for a program that is not in PATH, or only in folders that the user
 * cannot access.
 */
const notFound =
  /^(?:\S*sh: (?:line )?(?:\d+: )?|make(?:\[\d+\])?: )([\w.+-]+): (?:(?:command )?not found|Permission denied|No such file or directory)$/im;

/**
 * Returns advice if the build failed because a program is not installed on this machine.
 * @param output what the build printed
 * @param copy the folder in which the build ran
 */
export function whyToolIsMissing(output: string, copy: string): string | undefined {
  const program = notFound.exec(output)?.[1];
  return program === undefined ? undefined : whyNotInstalled(program, copy);
}

/**
 * Returns advice to install `program` on this machine. Returns undefined if the machine is not at fault:
 * either `program` is a path, or the submission's folder (`copy`) has a file with that name.
 */
export function whyNotInstalled(program: string, copy: string): string | undefined {
  if (program.includes('/') || existsSync(join(copy, program))) return undefined;
  return `"${program}" was not found on this machine for the submission's user. Unless the submission misspelled it, install it for all users and grade again.`;
}

export function whyNoSpace(folders: readonly string[]): string | undefined {
  const full = folders.find((folder) => diskSpace('a build', folder).some(({ free }) => free < freeBytesMin));
  return full && `The disk of ${full} is full. Free some space, and grade again.`;
}

const unreachableRegistry =
  /dial tcp|no such host|i\/o timeout|TLS handshake|toomanyrequests|connection (refused|reset)|Client\.Timeout|proxyconnect|Service Unavailable|ECONNRESET|ECONNREFUSED|EPIPE|socket hang up|no space left|Get "https?:/i;
/** The student's machine may have an image that no registry has, or one for another processor. */
const missingImage = /pull access denied|no matching manifest/i;

/**
 * Returns advice if an image build failed because of the container engine or its registry. `problem` is the
 * engine's error message.
 */
export function whyEngineFailed({ problem = '' }: BuildEnd): string | undefined {
  // If a Dockerfile step failed, the submission is at fault. Check for this first: the error message quotes
  // the step's command, which could match `unreachableRegistry` by accident.
  if (problem.includes('returned a non-zero code')) return undefined;
  if (missingImage.test(problem))
    return `This machine lacks a base image: ${problem}. Unless the submission misspelled it, load that image and grade again.`;
  if (!unreachableRegistry.test(problem)) return undefined;
  return `The container engine or its registry failed: ${problem}. Check both, or pull the base image beforehand, and grade again.`;
}
