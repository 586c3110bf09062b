import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import { journalKey, keyForJournal } from './journal-key.ts';
import { openSignedLines } from './signed-lines.ts';

let folder: string;
beforeEach(async () => (folder = await mkdtemp(join(tmpdir(), 'raft-lab-journal-key-'))));
afterEach(() => rm(folder, { recursive: true, force: true }));

const stateOf = (user: string) => ({ XDG_STATE_HOME: join(folder, user, '.local', 'state') });
const homeOf = (user: string): Promise<string> => Promise.resolve(join(folder, user));

test.each([
  ['the invoking user started', 'teacher', 'teacher'],
  ['root started', 'root', 'root'],
  ['a third user started', 'other', 'root'],
])('under sudo, a journal that %s gets the expected key', async (_, signer, expected) => {
  await journalKey(stateOf('teacher'));
  const path = join(folder, 'journal.jsonl');
  await using file = await openSignedLines(path, await journalKey(stateOf(signer)));
  await file.append('{"a":1}');
  const key = await keyForJournal(path, { ...stateOf('root'), SUDO_USER: 'teacher' }, homeOf);
  expect(key).toEqual(await journalKey(stateOf(expected)));
  expect(await keyForJournal(path, stateOf('root'), homeOf)).toEqual(await journalKey(stateOf('root')));
});

test('under sudo, a new journal gets the key of root', async () => {
  await journalKey(stateOf('teacher'));
  const key = await keyForJournal(join(folder, 'none'), { ...stateOf('root'), SUDO_USER: 'teacher' }, homeOf);
  expect(key).toEqual(await journalKey(stateOf('root')));
});
