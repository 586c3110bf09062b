import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describeCluster } from '../testing/cluster.conformance.ts';
import { NodeStartError, type ClusterOptions } from '../cluster.ts';
import { leftoversOf } from '../testdata/leftovers.ts';
import { createProcessCluster } from './process-cluster.ts';
import { hasLoopDevices } from '../testdata/loop-devices.ts';
import { optionsOf } from '../testdata/options.ts';
import { beforeTakenPort } from '../testdata/taken-port.ts';

const echoNode = fileURLToPath(new URL('../testdata/echo-node.mjs', import.meta.url));

describeCluster('process', {
  create: createProcessCluster,
  source: { kind: 'command', argv: [process.execPath, echoNode] },
  leftovers: (runId) => Promise.resolve(leftoversOf(runId)),
  hasPowerCuts: hasLoopDevices(),
});

/** Time enough for a program to begin on a busy machine. */
const readyTimeoutMs = 3_000;

describe('a node that does not come up', () => {
  const runId = `bad-start-${process.pid}`;
  let logDirectory: string;
  beforeEach(async () => {
    logDirectory = await mkdtemp(join(tmpdir(), 'raft-lab-logs-'));
  });
  afterEach(async () => {
    await rm(logDirectory, { recursive: true });
    expect(leftoversOf(runId)).toEqual([]);
  });

  const options = (script: string, changes: Partial<ClusterOptions> = {}): ClusterOptions => ({
    runId,
    source: { kind: 'command', argv: [process.execPath, '-e', script] },
    ...optionsOf('n1'),
    logDirectory,
    ...changes,
  });

  /** The error of creating the cluster or starting its node. */
  const startError = async (of: ClusterOptions): Promise<unknown> => {
    const exits: unknown[] = [];
    try {
      await using cluster = await createProcessCluster(of);
      cluster.onExit((exit) => exits.push(exit));
      await cluster.start('n1');
    } catch (error) {
      expect(exits).toEqual([]);
      return error;
    }
    throw new Error('the node came up');
  };

  test('because it ends: says how, and what it printed', async () => {
    const error = await startError(options('console.error("no such quorum"); process.exit(7)'));
    expect(error).toBeInstanceOf(NodeStartError);
    expect(error).toMatchObject({ node: 'n1', reason: 'exited', output: 'no such quorum\n' });
    expect((error as Error).message).toContain('exit code 7');
  });

  test('because it never answers: says what was seen last', async () => {
    const error = await startError(
      options('', {
        source: { kind: 'command', argv: ['sh', '-c', 'echo thinking; exec sleep 3600'] },
        readyTimeoutMs,
      }),
    );
    expect(error).toMatchObject({ reason: 'not-ready', output: 'thinking\n' });
    expect((error as Error).message).toMatch(/3000 ms.*ECONNREFUSED/s);
  });

  test('because it answers anything but 200', async () => {
    const error = await startError(options(serving(503, '"warming up"'), { readyTimeoutMs }));
    expect(error).toMatchObject({ reason: 'not-ready' });
    expect((error as Error).message).toMatch(/503.*warming up/);
  });

  test('because its status is no JSON', async () => {
    const error = await startError(options(serving(200, '"fine, thanks"')));
    expect(error).toMatchObject({ reason: 'bad-status' });
    expect((error as Error).message).toContain('fine, thanks');
  });

  test('because there is no such program, which is the caller’s to mend', async () => {
    const error = await startError(
      options('', { source: { kind: 'command', argv: ['./no-such-node', 'serve'] } }),
    );
    expect(error).toMatchObject({ name: 'LabError', code: 'usage' });
    expect((error as Error).message).toContain('./no-such-node');
  });

  test('because it is an image', async () => {
    const error = await startError(options('', { source: { kind: 'image', image: 'raft:latest' } }));
    expect(error).toMatchObject({ name: 'LabError', code: 'usage' });
    expect((error as Error).message).toContain('raft:latest');
  });

  test('because the port it was promised is taken', async () => {
    await using taken = await beforeTakenPort();
    const { firstPort } = taken;
    const error = await startError(options('', { firstPort }));
    expect(error).toMatchObject({ name: 'LabError', code: 'port' });
    expect((error as Error).message).toContain(`port ${firstPort + 2} `);
  });
});

describe('a node that stood still', () => {
  const status = '\'{"id":"n1","role":"follower","term":0,"leader":null,"features":[]}\'';
  const runId = `still-${process.pid}`;
  /** The node's log after its end, and the exits that were blamed on it. */
  const endOf = async (argv: readonly [string, ...string[]]): Promise<{ log: string; exits: number }> => {
    const logDirectory = await mkdtemp(join(tmpdir(), 'raft-lab-logs-'));
    try {
      const source = { kind: 'command', argv, directory: logDirectory } as const;
      await using cluster = await createProcessCluster({ ...optionsOf('n1'), runId, source, logDirectory });
      let exits = 0;
      cluster.onExit(() => (exits += 1));
      await cluster.start('n1');
      await cluster.quit('n1');
      expect(await readdir(logDirectory)).toEqual(['n1.log']);
      return { log: await cluster.log('n1'), exits };
    } finally {
      await rm(logDirectory, { recursive: true });
      expect(leftoversOf(runId)).toEqual([]);
    }
  };
  const printing = `process.on('SIGQUIT', () => process.stdout.write('goroutine 1', () => process.exit(2)));`;

  test('prints its stacks, also below a shell, and is not blamed for its end', async () => {
    const script = `${printing}${serving(200, status)}`;
    for (const argv of [
      [process.execPath, '-e', script],
      ['sh', '-c', '"$0" -e "$1"; exit 3', process.execPath, script],
    ] as const) {
      const { log, exits } = await endOf(argv);
      expect(log).toMatch(/SIGQUIT.*\n.*goroutine 1/);
      expect(exits).toBe(0);
    }
  });

  test('is killed if it goes on after its stacks, or knows no SIGQUIT', async () => {
    const goesOn = printing.replace('process.exit(2)', 'undefined');
    expect((await endOf([process.execPath, '-e', goesOn + serving(200, status)])).log).toContain(
      'goroutine 1',
    );
    const { log } = await endOf([process.execPath, '-e', serving(200, status)]);
    expect(log).not.toContain('SIGQUIT');
  });
});

/** A program that answers every request with this status and the value of this expression. */
function serving(status: number, body: string): string {
  return `
    const [host, port] = process.env.RAFT_LISTEN_CLIENT.split(':');
    require('node:http').createServer((request, response) => {
      response.writeHead(${status}).end(${body});
    }).listen(Number(port), host);`;
}
