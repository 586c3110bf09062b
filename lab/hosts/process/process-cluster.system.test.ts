import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describeCluster } from '../testing/cluster.conformance.ts';
import { NodeStartError, type ClusterOptions } from '../../cluster/cluster.ts';
import { leftoversOf } from '../testdata/leftovers.ts';
import { createProcessCluster } from './process-cluster.ts';
import { optionsOf } from '../testdata/options.ts';
import { rangeWithTakenPort } from '../testdata/taken-port.ts';

const echoNode = fileURLToPath(new URL('../testdata/echo-node.mjs', import.meta.url));

describeCluster('process', {
  create: createProcessCluster,
  source: { kind: 'command', argv: [process.execPath, echoNode] },
  leftovers: (runId) => Promise.resolve(leftoversOf(runId)),
  hasPowerCuts: true,
});

/** Long enough for a program to start on a busy machine. */
const readyTimeoutMs = 3_000;

describe('a node that fails to start', () => {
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

  /** Returns the error from creating the cluster or starting its node. */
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
    throw new Error('the node started unexpectedly');
  };

  test('because it exits is reported with its exit code and output', async () => {
    const error = await startError(options('console.error("no such quorum"); process.exit(7)'));
    expect(error).toBeInstanceOf(NodeStartError);
    expect(error).toMatchObject({ node: 'n1', reason: 'exited', output: 'no such quorum\n' });
    expect((error as Error).message).toContain('exit code 7');
  });

  test('because it never responds is reported with the last connection error', async () => {
    const error = await startError(
      options('', {
        source: { kind: 'command', argv: ['sh', '-c', 'echo thinking; exec sleep 3600'] },
        readyTimeoutMs,
      }),
    );
    expect(error).toMatchObject({ reason: 'not-ready', output: 'thinking\n' });
    expect((error as Error).message).toMatch(/3000 ms.*ECONNREFUSED/s);
  });

  test('because its status code is not 200 is reported with the response', async () => {
    const error = await startError(options(serving(503, '"warming up"'), { readyTimeoutMs }));
    expect(error).toMatchObject({ reason: 'not-ready' });
    expect((error as Error).message).toMatch(/503.*warming up/);
  });

  test('because its status is not JSON is reported with the body', async () => {
    const error = await startError(options(serving(200, '"fine, thanks"')));
    expect(error).toMatchObject({ reason: 'bad-status' });
    expect((error as Error).message).toContain('fine, thanks');
  });

  test('because the program does not exist is a usage error', async () => {
    const error = await startError(
      options('', { source: { kind: 'command', argv: ['./no-such-node', 'serve'] } }),
    );
    expect(error).toMatchObject({ name: 'LabError', code: 'usage' });
    expect((error as Error).message).toContain('./no-such-node');
  });

  test('because the source is an image is a usage error', async () => {
    const error = await startError(options('', { source: { kind: 'image', image: 'raft:latest' } }));
    expect(error).toMatchObject({ name: 'LabError', code: 'usage' });
    expect((error as Error).message).toContain('raft:latest');
  });

  test('because its requested port is in use is a port error', async () => {
    await using taken = await rangeWithTakenPort();
    const { firstPort } = taken;
    const error = await startError(options('', { firstPort }));
    expect(error).toMatchObject({ name: 'LabError', code: 'port' });
    expect((error as Error).message).toContain(`port ${firstPort + 2} `);
  });
});

describe('a stalled node', () => {
  const status = '\'{"id":"n1","role":"follower","term":0,"leader":null,"features":[]}\'';
  const runId = `still-${process.pid}`;
  /** Starts the node and calls `quit`. Returns its log and the number of reported exits. */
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

  test('dumps its stack traces, even under a shell, and its exit is not reported', async () => {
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

  test('is killed if it keeps running after the dump, or has no SIGQUIT handler', async () => {
    const keepsRunning = printing.replace('process.exit(2)', 'undefined');
    expect((await endOf([process.execPath, '-e', keepsRunning + serving(200, status)])).log).toContain(
      'goroutine 1',
    );
    const { log } = await endOf([process.execPath, '-e', serving(200, status)]);
    expect(log).not.toContain('SIGQUIT');
  });
});

/**
 * Returns the source of a node that responds to every HTTP request with `status`. `body` is a JavaScript
 * expression for the response body.
 */
function serving(status: number, body: string): string {
  return `
    const [host, port] = process.env.RAFT_LISTEN_CLIENT.split(':');
    require('node:http').createServer((request, response) => {
      response.writeHead(${status}).end(${body});
    }).listen(Number(port), host);`;
}
