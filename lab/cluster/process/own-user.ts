/**
 * If root grades, each submission runs as a user of its own: a number without an account, which runs nothing
 * else. So it can write only to its own folder, and all its processes are found afterwards. The owner of the
 * folder is the only record of that user.
 */
import { randomInt } from 'node:crypto';
import { chmod, lchown, readdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { killAll } from './kill-all.ts';
import { realUserOf } from './proc.ts';
import { ProcessSearch } from './process-search.ts';

/**
 * Above the numbers of accounts, containers and directory services, and below 2^31, the limit of container
 * engines.
 */
const firstUser = 2_010_000_000;
const lastUser = 2_140_000_000;

/** Processes and threads of one user: five Java virtual machines have about 500. */
const processesMax = 2_048;

/** As `spawn` takes it. */
export interface OwnUser {
  readonly uid: number;
  readonly gid: number;
}

export function isRoot(): boolean {
  return process.getuid?.() === 0;
}

export function newOwnUser(): OwnUser {
  const id = randomInt(firstUser, lastUser);
  return { uid: id, gid: id };
}

/** Gives a folder and everything in it to a new user, and closes it to all others. Links are not followed. */
export async function giveToOwnUser(directory: string): Promise<OwnUser> {
  const user = newOwnUser();
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  for (const { parentPath, name } of entries) await lchown(join(parentPath, name), user.uid, user.gid);
  await lchown(directory, user.uid, user.gid);
  await chmod(directory, 0o700);
  return user;
}

/** The user for all programs in this folder; undefined for the lab's own user. */
export async function ownUserOf(directory: string): Promise<OwnUser | undefined> {
  const folder = isRoot() ? await stat(directory).catch(() => undefined) : undefined;
  return folder !== undefined && isOwnUser(folder.uid) ? { uid: folder.uid, gid: folder.uid } : undefined;
}

/** The environment of this user's programs. Their home is the folder, since they can write nowhere else. */
export function environmentFor(user: OwnUser | undefined, directory: string): NodeJS.ProcessEnv {
  return user === undefined ? process.env : { ...process.env, HOME: resolve(directory) };
}

/**
 * The command in a shell that limits the number of its user's processes. Shells name this limit by one of two
 * letters.
 */
export function boundedCommand(argv: readonly [string, ...string[]]): readonly [string, ...string[]] {
  const shell = `ulimit -u ${processesMax} 2>/dev/null || ulimit -p ${processesMax} 2>/dev/null; exec "$@"`;
  return ['/bin/sh', '-c', shell, 'sh', ...argv];
}

/** Kills all processes of a user, and resolves when none lives. */
export async function killUser({ uid }: Pick<OwnUser, 'uid'>): Promise<void> {
  if (!isOwnUser(uid))
    throw new Error(`refused to kill the processes of user ${uid}, which is none of the lab's own`);
  await killAll(`processes of user ${uid}`, new ProcessSearch(({ pid }) => realUserOf(pid) === uid));
}

/** By user, the number of clusters and builds that run as that user. */
const tenants = new Map<number, number>();

/**
 * Something begins to run as this user. Several clusters of one submission may do so at a time: when the last is
 * disposed of, all that still runs as the user is killed.
 */
export function runAs(user: OwnUser): AsyncDisposable {
  const { uid } = user;
  tenants.set(uid, (tenants.get(uid) ?? 0) + 1);
  return {
    async [Symbol.asyncDispose]() {
      const left = (tenants.get(uid) ?? 1) - 1;
      tenants.set(uid, left);
      if (left === 0) await killUser(user);
    },
  };
}

function isOwnUser(uid: number): boolean {
  return uid >= firstUser && uid < lastUser;
}
