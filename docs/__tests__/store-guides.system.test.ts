/** Runs the CI script and the Compose file of the guides, on etcd and in a project outside the checkout. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import { inconclusiveExitCode } from '../../lab/cli/exit-codes.ts';
import { folder, raftLab } from '../../lab/cli/testdata/command-line.ts';
import { run } from '../../lab/cli/testdata/user-shell.ts';
import { findCompose } from '../../lab/hosts/compose/compose-cli.ts';
import { describeWithEngine } from '../../lab/hosts/docker/testing/test-engine.ts';
import { retryIf, retryTest } from '../../lab/support/testing/retry-test.ts';
import { testWith } from '../../lab/support/testing/test-with.ts';
import { fencesIn } from './testing/markdown.ts';
import { sampled } from '../../lab/support/testing/sampled.ts';

const test = testWith('etcd');
const attemptsMax = 3;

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

test.each(
  sampled([
    ['linearizable', '', 0],
    ['stale', ',"serializable":true', 1],
  ]),
)('with %s reads, the script of test/ci.md exits with the verdict of the last commit', (_, option, status) =>
  retryTest(attemptsMax, async () => {
    const cwd = await projectWith('raft-test.sh', firstBlock('test/ci.md', 'bash'));
    const adapter = firstBlock('test/store.md', 'file=store.yaml');
    writeFileSync(join(cwd, 'store.yaml'), adapter.replace(/kv\/range .*"/, `$&${option}`));
    const env = { LAB_ADDRESS: join(import.meta.dirname, '../..'), LAB_COMMIT: 'HEAD' };
    const result = run('bash raft-test.sh', { cwd, env });
    retryIf(result.status === inconclusiveExitCode, result.output);
    expect(result).toEqual({ status, output: expect.stringContaining('report.html') });
    for (const artifact of ['report.html', 'junit.xml', 'summary.md', 'nodes'])
      expect(existsSync(join(cwd, 'raft-reports/latest', artifact))).toBe(true);
  }),
);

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
