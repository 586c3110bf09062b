/** Cuts the power of a Compose service whose image has no shell, and whose user is not root. */
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, test } from '@jest/globals';
import { findCompose } from '../../hosts/compose/compose-cli.ts';
import { requireEngine } from '../../hosts/docker/engine.ts';
import { describeWithEngine, prepareNoShellImage } from '../../hosts/docker/testing/test-engine.ts';
import { LabError } from '../../support/lab-error.ts';
import { retryIf, retryTest } from '../../support/testing/retry-test.ts';
import { folder, latest, raftLab } from '../testdata/command-line.ts';
import { sampled } from '../../support/testing/sampled.ts';

const adapter = {
  compose: 'compose.yaml',
  port: 8000,
  electionMs: [150, 300],
  read: 'GET /{key}',
  write: 'PUT /{key} {value}',
};
const plan = {
  nodes: ['n1'],
  durationMs: 3_000,
  workload: { name: 'registers', rate: 100, concurrency: 3, keys: 40, retries: false },
  schedule: [{ id: 'cut', afterMs: 1_500, fault: { kind: 'power-cut', target: 'all' }, forMs: 100 }],
  coverage: [{ name: 'fault:power-cut', atLeast: 1 }],
};

async function requirePrerequisites(): Promise<void> {
  await findCompose();
  if (!existsSync('/dev/loop-control')) throw new LabError('environment', 'There are no loop devices.');
}

const describeCompose = await describeWithEngine(requirePrerequisites);

/** The mounts are at /tmp, because a volume has the mode of the image's folder, and the user may write only there. */
function describeMounts(unflushed: readonly string[], flushed: readonly string[]): void {
  describeCompose('a store in a Compose file', () => {
    let image: string;
    beforeAll(async () => {
      image = await prepareNoShellImage(await requireEngine());
    });

    async function run(mount: string, environment: object) {
      const cwd = await folder();
      const volumes = [`${join(import.meta.dirname, '../testdata/appending-store.mjs')}:/node.mjs:ro`, mount];
      const compose = { services: { kv: { image, environment, volumes } }, volumes: { named: {} } };
      for (const [name, content] of Object.entries({ adapter, plan, compose }))
        await writeFile(join(cwd, `${name}.yaml`), JSON.stringify(content));
      return {
        cwd,
        ...(await raftLab(['test', '--adapter', 'adapter.yaml', '--plan', 'plan.yaml', '--no-shrink'], cwd)),
      };
    }

    test.each(unflushed)('fails if it never flushes to %s', (mount) =>
      retryTest(3, async () => {
        const { cwd, ...output } = await run(mount, { LOG: '/tmp/log' });
        retryIf(output.exitCode === 0, 'another process may have flushed all file systems');
        expect(output).toMatchObject({ exitCode: 1 });
        expect(JSON.parse(await latest(cwd, 'results.json'))).toMatchObject({ verdict: 'fail' });
      }),
    );

    test.each(flushed)('passes if it flushes to %s', (mount) =>
      retryTest(3, async () => {
        const output = await run(mount, { LOG: '/tmp/log', FLUSH: 'yes' });
        retryIf(output.exitCode === 3, output.stdout);
        expect(output).toMatchObject({ exitCode: 0 });
        expect(existsSync(join(output.cwd, 'data'))).toBe(false);
      }),
    );

    test('gets no verdict if it writes outside its volume', async () => {
      const { exitCode, stdout, stderr } = await run('named:/logs', { LOG: '/tmp/log' });
      expect(stdout + stderr).toMatch(/\/tmp\/log\b.*dataFolders/s);
      expect(exitCode).toBe(64);
    });
  });
}

describeMounts(
  sampled(['named:/tmp', './data:/tmp', '/tmp']),
  sampled(['./data:/tmp', 'named:/tmp', '/tmp']),
);
