import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test as inTurn } from '@jest/globals';
import { LabError } from '../../support/lab-error.ts';
import { NodeStartError, type ClusterOptions, type NodeSource } from '../cluster.ts';
import { eventually } from '../testdata/eventually.ts';
import { createDockerCluster } from './docker-cluster.ts';
import { findLabelled } from './remove-labelled.ts';
import { describeWithEngine } from './testing/test-engine.ts';
import { optionsOf } from '../testdata/options.ts';

/** Tests run side by side: each has a run of its own. */
const test = inTurn.concurrent;
const describeContainers = await describeWithEngine();

describeContainers('when something is wrong', (echoImage) => {
  let runs = 0;
  let logs: string;
  beforeAll(async () => {
    logs = await mkdtemp(join(tmpdir(), 'raft-lab-logs-'));
  });
  afterAll(() => rm(logs, { recursive: true }));

  const optionsFor = (source: NodeSource, readyTimeoutMs = 10_000): ClusterOptions => {
    runs += 1;
    const runId = `failures-${process.pid}-${runs}`;
    const logDirectory = join(logs, runId);
    mkdirSync(logDirectory);
    return {
      runId,
      source,
      ...optionsOf('n1'),
      logDirectory,
      readyTimeoutMs,
    };
  };
  const running = (script: string): NodeSource => ({
    kind: 'image',
    image: echoImage,
    command: ['node', '-e', script],
  });

  const expectNothingLeft = async ({ runId }: ClusterOptions) =>
    expect(await findLabelled(runId)).toEqual([]);

  /**
   * The error of creating the cluster or starting its node. No exit is reported beside it, and nothing is
   * left.
   */
  const startError = async (options: ClusterOptions): Promise<unknown> => {
    const exits: unknown[] = [];
    try {
      await using cluster = await createDockerCluster(options);
      cluster.onExit((exit) => exits.push(exit));
      await cluster.start('n1');
    } catch (error) {
      expect(exits).toEqual([]);
      await expectNothingLeft(options);
      return error;
    }
    throw new Error('the node came up');
  };

  test('a command is no image', async () => {
    const error = await startError(optionsFor({ kind: 'command', argv: ['./my-node'] }));
    expect(error).toMatchObject({ code: 'usage', message: expect.stringContaining('--image') });
  });

  test('an image that is not there is named, with what to do', async () => {
    const error = await startError(optionsFor({ kind: 'image', image: 'raft-lab/no-such-image:1' }));
    expect(error).toBeInstanceOf(LabError);
    expect(error).toMatchObject({
      code: 'image',
      message: expect.stringContaining('docker build -t raft-lab/no-such-image:1'),
    });
  });

  test('a node that ends at once: says how, and what it printed', async () => {
    const error = await startError(optionsFor(running('console.error("no such quorum"); process.exit(7)')));
    expect(error).toBeInstanceOf(NodeStartError);
    expect(error).toMatchObject({ node: 'n1', reason: 'exited', output: 'no such quorum\n' });
    expect(error).toMatchObject({ message: expect.stringContaining('exit code 7') });
  });

  test('a command that the image does not hold is the fault of the node', async () => {
    const source: NodeSource = { kind: 'image', image: echoImage, command: ['/no/such/program'] };
    const error = await startError(optionsFor(source));
    expect(error).toMatchObject({ name: 'NodeStartError', reason: 'exited' });
    expect(error).toMatchObject({ message: expect.stringContaining('/no/such/program') });
  });

  test('a node that never listens is not waited for longer than agreed', async () => {
    const error = await startError(optionsFor(running('setInterval(() => 0, 1000)'), 500));
    expect(error).toMatchObject({ name: 'NodeStartError', reason: 'not-ready' });
  });

  test('a program that a node unpacks into /tmp can be run there', async () => {
    const script = `
      const fs = require('fs');
      fs.writeFileSync('/tmp/unpacked', '#!/bin/sh\\necho it runs', { mode: 0o755 });
      console.log(require('child_process').execFileSync('/tmp/unpacked').toString());`;
    expect(await startError(optionsFor(running(script)))).toMatchObject({ output: 'it runs\n\n' });
  });

  test('a node that takes too much memory is told so', async () => {
    const hoard = 'const all = []; for (;;) all.push(Buffer.alloc(16 * 1024 * 1024, 1))';
    // On a busy machine it takes its time to fill the memory.
    const error = await startError(optionsFor(running(hoard), 60_000));
    expect(error).toMatchObject({ name: 'NodeStartError', reason: 'exited' });
    expect(error).toMatchObject({ message: expect.stringContaining('512 MiB') });
  });

  test('disposing in the middle of a start leaves nothing', async () => {
    const options = optionsFor(running('setInterval(() => 0, 1000)'));
    const cluster = await createDockerCluster(options);
    const starting = cluster.start('n1').catch((error: unknown) => error);
    await cluster[Symbol.asyncDispose]();
    expect(await starting).toBeInstanceOf(Error);
    await expectNothingLeft(options);
  });

  test('kill -9 of the lab leaves nothing', async () => {
    const { runId, logDirectory } = optionsFor(running(''));
    const script = join(import.meta.dirname, 'testdata', 'doomed-lab.ts');
    const { NODE_OPTIONS: _, ...env } = process.env;
    const lab = spawn(
      process.execPath,
      ['--conditions=raft-lab:source', script, runId, echoImage, logDirectory],
      { env, stdio: ['ignore', 'pipe', 'inherit'] },
    );
    expect(String(await once(lab.stdout, 'data'))).toContain('up');
    // Toxiproxy, one node, three networks, one volume: there is something to leave behind.
    expect(await findLabelled(runId)).toHaveLength(6);
    lab.kill('SIGKILL');
    await once(lab, 'exit');
    await eventually(async () => expect(await findLabelled(runId)).toEqual([]));
  });
});
