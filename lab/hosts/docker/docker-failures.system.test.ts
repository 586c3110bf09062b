import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test as inTurn } from '@jest/globals';
import { LabError } from '../../support/lab-error.ts';
import { NodeStartError, type ClusterOptions, type NodeSource } from '../../cluster/cluster.ts';
import { eventually } from '../../support/testing/eventually.ts';
import { createDockerCluster } from './docker-cluster.ts';
import { findLabelled } from './remove-labelled.ts';
import { describeWithEngine } from './testing/test-engine.ts';
import { optionsOf } from '../testdata/options.ts';

/** The tests run concurrently, each with its own run ID. */
const test = inTurn.concurrent;
const describeContainers = await describeWithEngine();

describeContainers('failures', (echoImage) => {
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
   * Creates the cluster, starts its node, and returns the error that one of these steps must throw. Also
   * checks that no node exit is reported and that no container, network or volume is left behind.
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
    throw new Error('the node started unexpectedly');
  };

  test('rejects a command as the source', async () => {
    const error = await startError(optionsFor({ kind: 'command', argv: ['./my-node'] }));
    expect(error).toMatchObject({ code: 'usage', message: expect.stringContaining('--image') });
  });

  test('names a missing image and the command that builds it', async () => {
    const error = await startError(optionsFor({ kind: 'image', image: 'raft-lab/no-such-image:1' }));
    expect(error).toBeInstanceOf(LabError);
    expect(error).toMatchObject({
      code: 'image',
      message: expect.stringContaining('docker build -t raft-lab/no-such-image:1'),
    });
  });

  test('reports the exit code and output of a node that exits at once', async () => {
    const error = await startError(optionsFor(running('console.error("no such quorum"); process.exit(7)')));
    expect(error).toBeInstanceOf(NodeStartError);
    expect(error).toMatchObject({ node: 'n1', reason: 'exited', output: 'no such quorum\n' });
    expect(error).toMatchObject({ message: expect.stringContaining('exit code 7') });
  });

  test('blames the node for a command that is missing from its image', async () => {
    const source: NodeSource = { kind: 'image', image: echoImage, command: ['/no/such/program'] };
    const error = await startError(optionsFor(source));
    expect(error).toMatchObject({ name: 'NodeStartError', reason: 'exited' });
    expect(error).toMatchObject({ message: expect.stringContaining('/no/such/program') });
  });

  test('times out if the node never listens', async () => {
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

  test('reports the memory limit if a node exceeds it', async () => {
    const hoard = 'const all = []; for (;;) all.push(Buffer.alloc(16 * 1024 * 1024, 1))';
    // Allow a whole minute, because the node fills its memory slowly on a busy machine.
    const error = await startError(optionsFor(running(hoard), 60_000));
    expect(error).toMatchObject({ name: 'NodeStartError', reason: 'exited' });
    expect(error).toMatchObject({ message: expect.stringContaining('512 MiB') });
  });

  test('leaves nothing behind if disposed of during a start', async () => {
    const options = optionsFor(running('setInterval(() => 0, 1000)'));
    const cluster = await createDockerCluster(options);
    const starting = cluster.start('n1').catch((error: unknown) => error);
    await cluster[Symbol.asyncDispose]();
    expect(await starting).toBeInstanceOf(Error);
    await expectNothingLeft(options);
  });

  test('leaves nothing behind after kill -9 of the lab', async () => {
    const { runId, logDirectory } = optionsFor(running(''));
    const script = join(import.meta.dirname, 'testdata', 'lab-to-kill.ts');
    const { NODE_OPTIONS: _, ...env } = process.env;
    const lab = spawn(
      process.execPath,
      ['--conditions=raft-lab:source', script, runId, echoImage, logDirectory],
      { env, stdio: ['ignore', 'pipe', 'inherit'] },
    );
    expect(String(await once(lab.stdout, 'data'))).toContain('up');
    const before = await findLabelled(runId).finally(() => lab.kill('SIGKILL'));
    // First show that there is something to clean up: Toxiproxy, two nodes with their volumes, and three networks.
    expect(before).toHaveLength(8);
    await once(lab, 'exit');
    await eventually(async () => expect(await findLabelled(runId)).toEqual([]));
  });
});
