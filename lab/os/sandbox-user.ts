/**
 * When grading runs as root, each student's submission runs as a sandbox user: a random user ID that has no
 * account and runs nothing else. The submission can then write only to its own folder, and all its processes
 * can be found afterwards. To find a submission's sandbox user, the lab looks at who owns that folder.
 */
import { randomInt } from 'node:crypto';
import { chmod, lchown, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { entriesUnder } from '../support/entries-under.ts';
import { killAll } from './kill-all.ts';
import { realUserOf } from './proc.ts';
import { ProcessSearch } from './process-search.ts';

/**
 * The range of sandbox user IDs. It lies above the IDs that accounts, containers and directory services use,
 * and below 2^31, because container engines reject larger IDs.
 */
const firstUser = 2_010_000_000;
const lastUser = 2_140_000_000;

/** A user and group ID, in the form that the options of `spawn` accept. */
export interface SandboxUser {
  readonly uid: number;
  readonly gid: number;
}

export function isRoot(): boolean {
  return process.getuid?.() === 0;
}

export function newSandboxUser(): SandboxUser {
  const id = randomInt(firstUser, lastUser);
  return { uid: id, gid: id };
}

/**
 * Creates a sandbox user, makes it the owner of a folder and its contents, and denies access to all other
 * users. Symlinks are not followed.
 */
export async function giveToSandboxUser(directory: string): Promise<SandboxUser> {
  const user = newSandboxUser();
  const entries = await entriesUnder(directory);
  for (const { parentPath, name } of entries) await lchown(join(parentPath, name), user.uid, user.gid);
  await lchown(directory, user.uid, user.gid);
  await chmod(directory, 0o700);
  return user;
}

/**
 * Returns the sandbox user who owns this folder, or undefined if the owner is not a sandbox user. In that
 * case, programs in the folder run as the same user as the lab.
 */
export async function sandboxUserOf(directory: string): Promise<SandboxUser | undefined> {
  const folder = isRoot() ? await stat(directory).catch(() => undefined) : undefined;
  return folder !== undefined && isSandboxUser(folder.uid) ? { uid: folder.uid, gid: folder.uid } : undefined;
}

/** Kills all processes of a sandbox user, and resolves when none is left. */
export async function killUser({ uid }: Pick<SandboxUser, 'uid'>): Promise<void> {
  if (!isSandboxUser(uid))
    throw new Error(`refused to kill the processes of user ${uid}, which is not a sandbox user`);
  await killAll(`processes of user ${uid}`, new ProcessSearch(({ pid }) => realUserOf(pid) === uid));
}

/** For each sandbox user ID, the number of clusters and builds that currently run as that user. */
const holders = new Map<number, number>();

/**
 * Registers a cluster or build that runs as `user`. Dispose of the result when the cluster or build ends.
 * Several clusters and builds can share a user. When the last of them ends, all remaining processes of that
 * user are killed.
 */
export function runAs(user: SandboxUser): AsyncDisposable {
  const { uid } = user;
  holders.set(uid, (holders.get(uid) ?? 0) + 1);
  return {
    async [Symbol.asyncDispose]() {
      const left = (holders.get(uid) ?? 1) - 1;
      holders.set(uid, left);
      if (left === 0) await killUser(user);
    },
  };
}

function isSandboxUser(uid: number): boolean {
  return uid >= firstUser && uid < lastUser;
}
