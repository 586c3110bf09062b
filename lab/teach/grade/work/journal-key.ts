import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { writeError, usage } from '../../../support/lab-error.ts';
import { readSignedLines } from './signed-lines.ts';
import { keyFileOf, userKey } from '../../../os/user-key.ts';

/**
 * The environment variable that overrides the user's signing key. Journals from several machines can be
 * merged if they were all signed with the same key.
 */
export const keyVariable = 'RAFT_LAB_JOURNAL_KEY';
const givenLengthMin = 32;

/**
 * Returns the key that signs this user's journals. The key comes from the environment if it is set there.
 * Otherwise it is the user's key. A temporary key would not do, because the grades must outlast it.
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
  return await Promise.try(userKey, environment).catch((cause: unknown) => {
    const advice = 'Set XDG_STATE_HOME to a folder that only you can write to.';
    throw writeError('cannot store the key that signs the grading record', cause, advice);
  });
}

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
    const invokers = await readFile(keyFileOf(await homeOf(user)));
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
