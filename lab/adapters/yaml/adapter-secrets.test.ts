/** @isolated because the known secrets belong to their module. */
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { redact } from '../../support/secrets.ts';
import { readStore } from './read-store.ts';

test("an adapter's secrets are masked in any output, but not its placeholders", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-adapter-'));
  const file = join(folder.path, 'store.yaml');
  await writeFile(
    file,
    `command: kv {id} --admin-password=made-up-flag
port: 8000
env: { KV_AUTH: made-up-variable }
files: { kv.conf: 'password: made-up-file' }
read: GET /{key}
write: PUT /{key} {value}
afterStart:
  request: POST /login {"password":"made-up-login"}
  keep: { token: auth.token }
headers: { authorization: 'Bearer {token}' }
`,
  );
  await readStore(file);
  expect(redact('made-up-flag made-up-variable made-up-file made-up-login {token} auth.token')).toBe(
    '*** *** *** *** {token} auth.token',
  );
});
