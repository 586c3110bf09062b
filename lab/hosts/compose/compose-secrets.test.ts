/** @isolated because the known secrets belong to their module. */
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { redact } from '../../support/secrets.ts';
import { rememberComposeSecrets } from './compose-secrets.ts';
import { modelSchema } from './model.ts';

test('the variables, commands, secrets and configs of a Compose file are masked in any output', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-compose-'));
  const file = join(folder.path, 'login');
  await writeFile(file, 'made-up-file\n');
  const environment = { ROOT_PASSWORD: 'made-up-variable', CLUSTER: 'made-up-name' };
  await rememberComposeSecrets(
    modelSchema.parse({
      name: 'kv',
      services: { a: { environment, command: ['--requirepass', 'made-up-flag'] } },
      secrets: { login: { file }, missing: { file: `${file}-missing` } },
      configs: { settings: { content: 'token: made-up-config' } },
    }),
  );
  expect(redact('made-up-file made-up-variable made-up-flag made-up-config made-up-name')).toBe(
    '*** *** *** *** made-up-name',
  );
});
