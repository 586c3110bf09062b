/** Runs the Compose file of its guide, on etcd and in a project outside the checkout. */
import { execFileSync } from 'node:child_process';
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { folder, raftLab } from '../../lab/cli/testdata/command-line.ts';
import { findCompose } from '../../lab/hosts/compose/compose-cli.ts';
import { describeWithEngine } from '../../lab/hosts/docker/testing/test-engine.ts';
import { testWith } from '../../lab/support/testing/test-with.ts';
import { fencesIn } from './testing/markdown.ts';

const test = testWith('etcd');

function firstBlock(page: string, wanted: string): string {
  const fence = fencesIn(page).find(({ language, marks }) => [language, ...marks].includes(wanted));
  if (fence === undefined) throw new Error(`${page} has no block "${wanted}".`);
  return `${fence.text}\n`;
}

async function projectWith(file: string, text: string): Promise<string> {
  const cwd = await folder();
  for (const name of ['store.yaml', 'stale-read.scenario'])
    writeFileSync(join(cwd, name), firstBlock('test/store.md', `file=${name}`));
  writeFileSync(join(cwd, file), text);
  return cwd;
}

(await describeWithEngine(findCompose))('test/compose.md', (base) => {
  test('its file passes the checks of the API', async () => {
    const context = await folder();
    cpSync(execFileSync('which', ['etcd'], { encoding: 'utf8' }).trim(), join(context, 'etcd'), {
      dereference: true,
    });
    writeFileSync(join(context, 'Dockerfile'), `FROM ${base}\nUSER 0\nCOPY etcd /usr/local/bin/\n`);
    const image = 'raft-lab/test-etcd';
    execFileSync('docker', ['build', '--quiet', '--tag', image, context], { stdio: 'pipe' });
    const cwd = await projectWith(
      'compose.yaml',
      firstBlock('test/compose.md', 'yaml').replace('my-etcd', image),
    );
    const [command = ''] = firstBlock('test/compose.md', 'console').split('\n');
    const result = await raftLab(command.replace('$ ./raft-lab ', '').split(' '), cwd);
    expect(result.exitCode === 0 || result).toBe(true);
  });
});
