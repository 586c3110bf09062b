/** Process clusters whose nodes run under the recorder. As root, the other tests of clusters use loop disks. */
import { join, basename } from 'node:path';
import { chmod, copyFile, mkdir, mkdtemp, readFile, readdir, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { describe, expect, test } from '@jest/globals';
import { selectDisks } from '../testdata/select-disks.ts';
import { NodeStartError } from '../../cluster/cluster.ts';
import { RecorderLimit, RecorderSkip } from '../../disks/recording.ts';
import { describeAsRoot } from '../testdata/as-root.ts';
import { optionsOf } from '../testdata/options.ts';
import { refuseRecorder } from '../testdata/recorded.ts';
import { echoCommand, singleNode } from '../testdata/single-node.ts';
import { createProcessCluster } from './process-cluster.ts';
import { dataDirectoryIn, runDirectoryOf } from '../../os/run-directory.ts';
import { saveSandboxSettings, strictSettings } from '../../os/sandbox/sandbox.ts';
import { giveToSandboxUser } from '../../os/sandbox-user.ts';
import { leftoversOf } from '../testdata/leftovers.ts';
import { testAdapterSupport } from '../testing/adapters.conformance.ts';
import { describeCluster } from '../testing/cluster.conformance.ts';
import { runsAll } from '../../support/testing/sampled.ts';

selectDisks('recorder');

const sourceOf = (name: string) =>
  ({ kind: 'command', argv: [process.execPath, join(import.meta.dirname, '../testdata', name)] }) as const;

test('the death of the recorder is a failure of the lab, not an exit of the node', async () => {
  const script = `grep TracerPid /proc/$$/status | tr -dc 0-9 >tracer; exec ${echoCommand}`;
  await using node = await singleNode(['sh', '-c', script], {}, { powerCuts: true });
  await node.cluster.start('n1');
  const tracer = Number(await readFile(join(node.directory, 'tracer'), 'utf8'));
  expect(tracer).toBeGreaterThan(1);
  process.kill(tracer, 'SIGKILL');
  expect(await node.cluster.failure).toMatchObject({ code: 'environment' });
  expect(node.exits).toEqual([]);
});

test('a program that does not exist is still a usage error', async () => {
  await using node = await singleNode(['./no-such-node'], {}, { powerCuts: true });
  await expect(node.cluster.start('n1')).rejects.toMatchObject({ code: 'usage' });
});

test('SIGQUIT reaches a node under a shell', async () => {
  const onQuit = `--import="data:text/javascript,process.on('SIGQUIT',()=>{console.log('stacks');process.exit()})"`;
  const script = `${echoCommand.replace('" "', `" ${onQuit} "`)}; exit 3`;
  await using node = await singleNode(['sh', '-c', script], {}, { powerCuts: true });
  await node.cluster.start('n1');
  await node.cluster.quit?.('n1');
  expect(await node.cluster.output('n1')).toMatch(/^stacks$/m);
});

describe('the control experiment', () => {
  const nodeAfter = (script: string) =>
    singleNode(['sh', '-c', `${script}\nexec ${echoCommand}`], {}, { powerCuts: true });
  const inData = 'cd "$RAFT_DATA"';

  test('a node that starts only without the recorder runs without it, on fresh files, in every cluster', async () => {
    await using node = await nodeAfter(`[ -e "$RAFT_DATA/ready" ] || mkdir "$RAFT_DATA/lock" || exit
      echo >>starts; ${refuseRecorder}; touch "$RAFT_DATA/ready"`);
    const { cluster, directory, options } = node;
    await cluster.start('n1');
    expect(cluster.diskFaultsSkipped).toBeInstanceOf(RecorderSkip);
    expect(cluster.recording?.('n1')).toBeUndefined();
    await cluster.cutPower('n1');
    await cluster.start('n1');
    await using later = await createProcessCluster({ ...options, runId: `${options.runId}-later` });
    expect(later.diskFaultsSkipped).toBeInstanceOf(RecorderSkip);
    await later.start('n1');
    expect(await readFile(join(directory, 'starts'), 'utf8')).toHaveLength(4);
  });

  test.each([
    [
      'that restarts only without the recorder',
      `[ ! -e file ] || ${refuseRecorder}; touch file; sync .`,
      RecorderLimit,
    ],
    [
      'that checks when its file was created',
      `id() { stat -c '%i %w' file; }
      if [ -e file ]; then [ "$(id)" = "$(cat file)" ] || exit 1; else : >file; id >file; sync file; fi`,
      RecorderLimit,
    ],
    [
      'that cannot read what a power cut leaves',
      `[ ! -e file ] || [ -s file ] || { rm file; exit 1; }; echo text >file; sync .`,
      NodeStartError,
    ],
  ])('a node %s', async (_what, script, error) => {
    await using node = await nodeAfter(`${inData}; ${script}`);
    await node.cluster.start('n1');
    await node.cluster.cutPower('n1');
    await expect(node.cluster.start('n1')).rejects.toBeInstanceOf(error);
  });
});

describeAsRoot('a submission that runs as a sandbox user', () => {
  /** Flushes a file, and lists the parts of the recorder to which it has access. */
  const script = `
    mkdir -p "$RAFT_DATA/sub" && echo flushed >>"$RAFT_DATA/sub/log" && sync "$RAFT_DATA/sub/log" || exit
    tracer=$(grep TracerPid /proc/$$/status | tr -dc 0-9)
    run=$RAFT_DATA/../..
    for path in "$run/.channels/n1/control" "$run/.channels/n1/events" /proc/$tracer/mem /proc/$tracer/fd; do
      if [ -r "$path" ] || [ -w "$path" ]; then echo "$path"; fi
    done >accessible
    if [ -w "$run/.recorder" ]; then echo "$run/.recorder"; fi >>accessible
    exec ./node echo-node.mjs`;

  test('has no access to the recorder, and owns its files after a power cut', async () => {
    await using stack = new AsyncDisposableStack();
    const copies = await mkdtemp(join(tmpdir(), 'sandboxed-'));
    stack.defer(() => rm(copies, { recursive: true }));
    // In the sandbox, these paths would not exist.
    await saveSandboxSettings(copies, { ...strictSettings, isConfined: false });
    await chmod(copies, 0o711);
    const directory = join(copies, 'copy');
    await mkdir(directory);
    await copyFile(process.execPath, join(directory, 'node'));
    await copyFile(sourceOf('echo-node.mjs').argv[1], join(directory, 'echo-node.mjs'));
    const { uid } = await giveToSandboxUser(directory);
    const runId = basename(copies);
    const source = { kind: 'command', argv: ['sh', '-c', script], directory } as const;
    await using cluster = await createProcessCluster({
      ...optionsOf('n1'),
      runId,
      source,
      logDirectory: directory,
      alone: 'n1',
      powerCuts: true,
    });
    await cluster.start('n1');
    await cluster.cutPower('n1');
    await cluster.start('n1');
    const log = join(dataDirectoryIn(runDirectoryOf(runId), 'n1'), 'sub/log');
    expect(await readFile(log, 'utf8')).toBe('flushed\nflushed\n');
    expect(await stat(log)).toMatchObject({ uid });
    expect((await readdir(join(runDirectoryOf(runId), '.channels/n1'))).sort()).toEqual([
      'control',
      'events',
    ]);
    expect(await readFile(join(directory, 'accessible'), 'utf8')).toBe('');
  });
});

// `process-cluster.system.test.ts` always runs these tests, but as root on loop disks.
if (runsAll) {
  describeCluster('recorded', {
    create: createProcessCluster,
    source: sourceOf('echo-node.mjs'),
    leftovers: (runId) => Promise.resolve(leftoversOf(runId)),
    hasPowerCuts: true,
  });

  testAdapterSupport(createProcessCluster, sourceOf('dialling-node.mjs'), true);
}
