/** The random key with which a user's lab signs what it must recognize later. It lies outside every output folder. */
import { hash, randomBytes } from 'node:crypto';
import { linkSync, lstatSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';

const keyBytes = 32;

export const keyFileOf = (home: string): string => keyFileIn(join(home, '.local', 'state'));
const keyFileIn = (state: string): string => join(state, 'raft-lab', 'journal-key');

/** Creates the key on first use. Throws if it cannot be stored. */
export function userKey({ XDG_STATE_HOME: state }: NodeJS.ProcessEnv = process.env): Buffer {
  return keyIn(state === undefined || state === '' ? keyFileOf(homedir()) : keyFileIn(state));
}

/** The key of a user without a writable home. It lasts as long as the temporary folder. Throws like `userKey`. */
export function temporaryKey(): Buffer {
  const folder = join(tmpdir(), `raft-lab-key-${process.getuid?.()}`);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const { uid, mode } = lstatSync(folder);
  if (uid !== process.getuid?.() || (mode & 0o077) !== 0) throw new Error(`${folder} is not private`);
  const file = join(folder, 'key');
  const bytes = keyIn(file);
  // An archive that was unpacked here can choose the content of the file, but neither of these.
  const { ino, birthtimeNs } = lstatSync(file, { bigint: true });
  return hash('sha256', `${bytes.toString('hex')} ${ino} ${birthtimeNs}`, 'buffer');
}

function keyIn(file: string): Buffer {
  if (lstatSync(file, { throwIfNoEntry: false }) === undefined) create(file);
  const key = readFileSync(file);
  if (key.length < keyBytes) throw new Error(`${file} is damaged. Remove it`);
  return key;
}

function create(file: string): void {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  const temporary = `${file}.${randomBytes(4).toString('hex')}`;
  writeFileSync(temporary, randomBytes(keyBytes), { mode: 0o600, flag: 'wx', flush: true });
  try {
    // `link` fails if the file exists, so the second of two concurrent calls uses the key of the first.
    linkSync(temporary, file);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') throw error;
  } finally {
    rmSync(temporary);
  }
}
