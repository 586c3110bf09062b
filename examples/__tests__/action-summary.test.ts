/** The job summary of the Action, with a script in the place of the lab. */
import { spawnSync } from 'node:child_process';
import { cp, mkdtempDisposable, readFile, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';

const passesThenDies = `#!/bin/sh
mkdir "$3/first-run" && echo '## PASS: a node' >"$3/first-run/summary.md"
echo 'the second run did not start'
exit 4
`;

test('the summary of a call that ends early does not consist of its passed runs', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-action-'));
  const at = (path: string): string => join(folder.path, path);
  await cp(join(import.meta.dirname, '../../tools/action.sh'), at('tools/action.sh'));
  await writeFile(at('raft-lab'), passesThenDies, { mode: 0o755 });
  // The script must not change the kernel's settings.
  await writeFile(at('sysctl'), '#!/bin/sh\necho 0\n', { mode: 0o755 });
  const env = {
    PATH: `${folder.path}:${process.env.PATH}`,
    INPUT_RUN: 'test',
    RUNNER_TEMP: folder.path,
    GITHUB_OUTPUT: at('output'),
    GITHUB_STEP_SUMMARY: at('summary'),
  };
  expect(spawnSync(at('tools/action.sh'), ['run'], { env }).status).toBe(4);
  expect(await readFile(at('summary'), 'utf8')).toMatch(/^## .* 4\n[^]*did not start/);
});
