import { randomBytes } from 'node:crypto';
import { link, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { notStored, usage } from '../../lab-error.ts';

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
  const state = environment.XDG_STATE_HOME ?? join(homedir(), '.local', 'state');
  const folder = join(state, 'raft-lab');
  const file = join(folder, 'journal-key');
  try {
    await mkdir(folder, { recursive: true, mode: 0o700 });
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
