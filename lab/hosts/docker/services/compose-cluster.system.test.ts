import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, cp, mkdtempDisposable, readdir, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { findCompose, runCompose } from '../../compose/compose-cli.ts';
import { readCompose } from '../../compose/read-compose.ts';
import { eventually } from '../../../support/testing/eventually.ts';
import { requireEngine } from '../engine.ts';
import { findLabelled } from '../remove-labelled.ts';
import { callRoute } from '../testdata/dialling-adapter.ts';
import { describeWithEngine } from '../testing/test-engine.ts';
import { createProjectCluster } from './testdata/project-cluster.ts';

(await describeWithEngine(findCompose))("a Compose file, while the user's project runs", (image) => {
  const resources = new AsyncDisposableStack();
  const runId = `compose-${process.pid}`;
  const name = `own-${process.pid}`;
  const subnet = `10.214.${process.pid % 256}`;
  let folder: string;
  let before: unknown;
  const inProject = (path = ''): string => join(folder, 'project', path);
  const compose = (...words: string[]): Promise<string> =>
    runCompose(['--file', inProject('compose.yaml'), ...words], { purpose: 'run', timeoutMs: 60_000 });

  async function stateOfUser(): Promise<unknown> {
    const paths = await readdir(inProject(), { recursive: true });
    return {
      files: await Promise.all(paths.map(async (path) => [path, (await stat(inProject(path))).ctimeMs])),
      image: (await (await requireEngine()).getImage(name).inspect()).Id,
      containers: await compose('ps', '--all', '--quiet'),
      volume: await compose('exec', '-T', 'monitor', 'cat', '/data/state'),
    };
  }

  beforeAll(async () => {
    const engine = await requireEngine();
    folder = resources.use(await mkdtempDisposable(join(tmpdir(), 'raft-lab-compose-'))).path;
    await cp(join(import.meta.dirname, 'testdata/project'), inProject(), { recursive: true });
    await cp(join(import.meta.dirname, 'testdata/entry.mjs'), inProject('entry.mjs'));
    await cp(join(import.meta.dirname, '../../testdata/dialling-node.mjs'), inProject('dialling-node.mjs'));
    await chmod(inProject('settings/file'), 0o640);
    await chmod(inProject('entry.mjs'), 0o604);
    await writeFile(
      inProject('.env'),
      `COMPOSE_PROJECT_NAME=${name}\nTAG=${name}\nBASE=${image}\nSUBNET=${subnet}`,
    );
    await engine.getImage(image).tag({ repo: name });
    resources.defer(async () => {
      await engine.getImage(name).remove();
    });
    resources.defer(async () => {
      await compose('down', '--volumes');
    });
    await compose('up', '--detach', 'monitor');
    await eventually(async () => expect((before = await stateOfUser())).toMatchObject({ volume: 'mine\n' }));
  });
  afterAll(() => resources.disposeAsync());

  test('its nodes keep their names, addresses and settings, but get their own storage', async () => {
    await using cluster = await createProjectCluster(runId, folder);
    await Promise.all(cluster.nodes.map((node) => cluster.start(node)));
    const engine = await requireEngine();
    const { Config: built } = await engine.getContainer(`raft-lab-${runId}-service-seed`).inspect();
    resources.defer(async () => {
      await engine.getImage(built.Image).remove({ noprune: true });
    });
    const call = (node: string, route: string) => callRoute(cluster, node, route);
    for (const host of ['seed', 'first', 'leader', `${subnet}.10`])
      await eventually(async () => expect(await call('n2', `dial/${host}:7000`)).toBe('first peer'));
    // The setup service has opened this port.
    await eventually(async () => expect(await call('n1', `dial/${name}-second:4321`)).toBe('follower late'));
    await cluster.links.impose('cut', [{ flow: { from: 'n2', to: 'n1' }, effect: { kind: 'close' } }]);
    expect(await call('n2', 'dial/seed:7000')).toBe('closed');

    const owner = process.getuid?.();
    expect(await call('n1', 'touch/data/modes')).toBe(`640:${owner},604:${owner}`);
    expect(await call('n2', 'touch/data/modes')).toBe(`440:7,604:${owner}`);
    expect(await call('n1', 'touch/settings/file')).toBe('original\n');
    expect(await call('n2', 'touch/data/node.conf')).toBe('beside\n');
    expect(await call('n2', 'touch/greeting')).toBe('hello');
    for (const node of cluster.nodes) expect(await call(node, 'touch/data/state')).toBe('$5');
    await cluster.kill('n2');
    await cluster.start('n2');
    expect(await call('n2', 'touch/data/state')).toBe('$5+$5');
    expect(await call('n2', 'touch/tmp/starts')).toBe('sss');
    await cluster.kill('n2');
    await cluster.wipe('n2');
    await cluster.start('n2');
    expect(await call('n2', 'touch/data/state')).toBe('$5');
    expect(await call('n2', 'touch/data/node.conf')).toBe('beside\n');
    expect(await stateOfUser()).toEqual(before);
  });

  test("reports Compose's warnings, and inlines a seccomp profile", async () => {
    const file = join(folder, 'other.yaml');
    await writeFile(join(folder, 'profile.json'), '{}');
    await writeFile(
      file,
      'services: { kv: { image: "kv$NEVER_SET", security_opt: [seccomp=profile.json] } }',
    );
    expect(await readCompose({ file })).toMatchObject({
      warnings: [expect.stringContaining('"NEVER_SET"')],
      nodes: [{ model: { security_opt: ['seccomp={}'] } }],
    });
  });

  test("kill -9 of the lab leaves nothing of the run, and everything of the user's", async () => {
    expect(await findLabelled(runId)).toEqual([]);
    const script = join(import.meta.dirname, 'testdata/lab-to-kill.ts');
    using lab = spawn(process.execPath, ['--conditions=raft-lab:source', script, runId, folder], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    await Promise.race([once(lab.stdout, 'data'), once(lab, 'exit')]);
    expect(await findLabelled(runId)).toContain(`container /raft-lab-${runId}-service-seed`);
    lab.kill('SIGKILL');
    await eventually(async () => expect(await findLabelled(runId)).toEqual([]));
    expect(await stateOfUser()).toEqual(before);
  });
});
