/**
 * Checks that the commands in contract.md print the documented output when run against the reference node.
 */
import { exec } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { FaultyCluster } from '../../lab/conformance/api/testdata/faulty-cluster.ts';
import { matches, parseCurl, printed, stepsIn } from './testing/console.ts';
import { fencesIn } from './testing/markdown.ts';

const nodeAtPort: Readonly<Record<string, string>> = { 8081: 'n1', 8082: 'n2', 8083: 'n3' };
/**
 * How long to wait before each command, so that every node has applied the change made by the previous
 * command.
 */
const settledMs = 1_000;

const consoles = fencesIn('reference/contract.md').filter(({ language }) => language === 'console');
const steps = consoles
  .filter(({ marks }) => marks.includes('run'))
  .flatMap(({ line, text }) => stepsIn(text).map((step) => ({ line, ...step })));
/**
 * The documented commands that measure latency. Their output differs on every run, so only its format is
 * checked.
 */
const measurements = consoles
  .filter(({ marks }) => !marks.includes('run'))
  .flatMap(({ text }) => stepsIn(text).map(({ command }) => command));

describe('reference/contract.md', () => {
  const cluster = new FaultyCluster();
  beforeAll(() => Promise.all(cluster.nodes.map((node) => cluster.start(node))));
  afterAll(() => cluster[Symbol.asyncDispose]());

  test('shows commands', () => expect(steps.length).toBeGreaterThan(8));

  test.each(steps)('line $line: $command', async ({ command, output }) => {
    const shownHeaders = [...output.matchAll(/^([a-z-]+): /gm)].map(([, name = '']) => name);
    const call = parseCurl(command);
    await cluster.clock.sleep(settledMs);
    const response = await cluster
      .endpoint(nodeAtPort[call.url.port] ?? '', 'clients')
      .send({ ...call, path: call.url.pathname, timeoutMs: 5_000 });
    expect(printed(call, response, shownHeaders)).toMatch(matches(output));
  });

  test.each(measurements)('%s', async (command) => {
    await using server = createServer((_request, response) => response.end('{}'));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const { port } = server.address() as AddressInfo;
    const { stdout } = await promisify(exec)(command.replace(/:\d+/, `:${port}`));
    expect(stdout).toMatch(/^(?:[\d.]+\n)+$/);
  });
});
