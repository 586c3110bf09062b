import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { link, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { notStored, usage } from '../../support/lab-error.ts';
import { readSignedLines } from './signed-lines.ts';

const keyBytes = 32;
/** Replaces the user's own key, so that gradings of several machines can be merged. */
export const keyVariable = 'RAFT_LAB_JOURNAL_KEY';
const givenLengthMin = 32;

/**
 * The key that signs this user's journals. It comes from the environment. Otherwise it is made on first use,
 * and kept apart from the grades, in a file that only this user can read.
 * @throws LabError `usage` if the given one is short, and `store` if it cannot be kept
 */
export async function journalKey(environment: NodeJS.ProcessEnv = process.env): Promise<Buffer> {
  const keyText = environment[keyVariable];
  if (keyText !== undefined) {
    if (keyText.length >= givenLengthMin) return Buffer.from(keyText);
    throw usage(
      `${keyVariable} has ${keyText.length} characters, and needs ${givenLengthMin} at least, such as "openssl rand -hex 32" prints. In CI, an empty one is a secret that this run does not get.`,
    );
  }
  const file = keyFileIn(environment.XDG_STATE_HOME ?? stateIn(homedir()));
  try {
    await mkdir(dirname(file), { recursive: true, mode: 0o700 });
    const kept = await readFile(file).catch(() => undefined);
    if (kept?.length === keyBytes) return kept;
    const half = `${file}.${randomBytes(4).toString('hex')}`;
    await writeFile(half, randomBytes(keyBytes), { mode: 0o600, flag: 'wx' });
    // The second of two concurrent graders takes the key of the first.
    await link(half, file).catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    });
    await rm(half);
    return await readFile(file);
  } catch (cause) {
    const advice = 'Name a folder that only you can write to in XDG_STATE_HOME.';
    throw notStored('cannot keep the key that signs the journal of a grading', cause, advice);
  }
}

const stateIn = (home: string): string => join(home, '.local', 'state');
const keyFileIn = (state: string): string => join(state, 'raft-lab', 'journal-key');

/**
 * The key for the journal at `path`, which need not exist. Under `sudo`, a journal that the invoking user began
 * continues with that user's key, so that root grades only what was skipped. No other user's key is trusted.
 */
export async function keyForJournal(
  path: string,
  environment: NodeJS.ProcessEnv = process.env,
  homeOf: (user: string) => Promise<string> = homeOfUser,
): Promise<Buffer> {
  const own = await journalKey(environment);
  const { SUDO_USER: user } = environment;
  if (user === undefined || environment[keyVariable] !== undefined) return own;
  try {
    const invokers = await readFile(keyFileIn(stateIn(await homeOf(user))));
    const signedWith = async (key: Buffer): Promise<number> =>
      (await readSignedLines(path, key)).lines.length;
    return (await signedWith(invokers)) > (await signedWith(own)) ? invokers : own;
  } catch {
    // There is no journal yet, or that user has never graded.
    return own;
  }
}

async function homeOfUser(user: string): Promise<string> {
  const { stdout } = await promisify(execFile)('getent', ['passwd', user]);
  const [, , , , , home] = stdout.split(':');
  if (home === undefined) throw new Error(`${user} has no home`);
  return home;
}
