import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { link, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { writeError, usage } from '../../../support/lab-error.ts';
import { readSignedLines } from './signed-lines.ts';

const keyBytes = 32;
/**
 * The environment variable that overrides the user's signing key. Journals from several machines can be
 * merged if they were all signed with the same key.
 */
export const keyVariable = 'RAFT_LAB_JOURNAL_KEY';
const givenLengthMin = 32;

/**
 * Returns the key that signs this user's journals. The key comes from the environment if it is set there.
 * Otherwise a key is generated on first use, and stored outside the output folder in a file that only this
 * user can read.
 *
 * @throws LabError `usage` if the provided key is too short, and `store` if the key cannot be stored
 */
export async function journalKey(environment: NodeJS.ProcessEnv = process.env): Promise<Buffer> {
  const keyText = environment[keyVariable];
  if (keyText !== undefined) {
    if (keyText.length >= givenLengthMin) return Buffer.from(keyText);
    throw usage(
      `${keyVariable} has ${keyText.length} characters, but needs at least ${givenLengthMin}. Generate a key with "openssl rand -hex 32". In CI, an empty value means that the secret is not available to this run.`,
    );
  }
  const file = keyFileIn(environment.XDG_STATE_HOME ?? stateIn(homedir()));
  try {
    await mkdir(dirname(file), { recursive: true, mode: 0o700 });
    const kept = await readFile(file).catch(() => undefined);
    if (kept?.length === keyBytes) return kept;
    const temporary = `${file}.${randomBytes(4).toString('hex')}`;
    await writeFile(temporary, randomBytes(keyBytes), { mode: 0o600, flag: 'wx' });
    // `link` fails if the file exists, so the second of two concurrent graders uses the key of the first.
    await link(temporary, file).catch((error: unknown) => {
      if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
    });
    await rm(temporary);
    return await readFile(file);
  } catch (cause) {
    const advice = 'Set XDG_STATE_HOME to a folder that only you can write to.';
    throw writeError('cannot store the key that signs the grading record', cause, advice);
  }
}

const stateIn = (home: string): string => join(home, '.local', 'state');
const keyFileIn = (state: string): string => join(state, 'raft-lab', 'journal-key');

/**
 * Returns the signing key for the journal at `path`, which need not exist.
 *
 * A user can start grading without root, and then use `sudo` to run the rubric items that were skipped. In
 * that case this function returns the invoking user's key, so that root accepts the existing grades. No other
 * user's key is trusted.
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
    // There is no journal yet, or the user who ran `sudo` has no key.
    return own;
  }
}

async function homeOfUser(user: string): Promise<string> {
  const { stdout } = await promisify(execFile)('getent', ['passwd', user]);
  const [, , , , , home] = stdout.split(':');
  if (home === undefined) throw new Error(`${user} has no home`);
  return home;
}
