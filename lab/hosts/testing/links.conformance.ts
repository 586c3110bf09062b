/** The network fault tests of `cluster.conformance.ts`. */
import { expect, test } from '@jest/globals';
import type { CutKind, Flow, LinkRule } from '../../network/links.ts';
import { EndpointError } from '../../adapters/endpoint.ts';
import { lostRequestTimeoutMs, silenceMs, type Fixture } from '../testdata/echo-client.ts';
import { eventually } from '../../support/testing/eventually.ts';

const cutKinds: readonly CutKind[] = ['close', 'black-hole', 'hold'];

const cutOf = (kind: CutKind, ...flows: readonly Flow[]): LinkRule[] =>
  flows.map((flow) => ({ flow, effect: { kind } }));

export function testLinks(fixture: () => Fixture): void {
  test.each(cutKinds)('cuts one direction between two nodes and heals it: %s', async (kind) => {
    const { cluster, echo } = fixture();
    await Promise.all([echo.receivesFrom('n1', 'n2'), echo.receivesFrom('n2', 'n1')]);
    const before = await echo.inbound('n2', 'n1');
    await cluster.links.impose('one-way', cutOf(kind, { from: 'n1', to: 'n2' }));
    await echo.isCutOffFrom('n2', 'n1');
    // The other direction still works: n1 receives `hello` messages on the connections that n2 opened.
    await eventually(async () => {
      expect((await echo.inbound('n1', 'n2')).hello.agoMs).toBeLessThan(silenceMs);
    });
    await Promise.all([echo.receivesFrom('n3', 'n1'), echo.receivesFrom('n3', 'n2')]);

    await cluster.links.lift('one-way');
    await Promise.all([echo.receivesFrom('n1', 'n2'), echo.receivesFrom('n2', 'n1')]);
    const after = await echo.inbound('n2', 'n1');
    expect(after.hello.disordered).toBe(before.hello.disordered);
    const lost = after.hello.missing - before.hello.missing;
    if (kind === 'hold') expect(lost).toBe(0);
    else expect(lost).toBeGreaterThan(0);
  });

  test.each(cutKinds)('cuts a node off in both directions: %s', async (kind) => {
    const { cluster, echo } = fixture();
    const around = ['n2', 'n3'].flatMap((other) => [
      { from: 'n1', to: other },
      { from: other, to: 'n1' },
    ]);
    await Promise.all(around.map(({ from, to }) => echo.receivesFrom(to, from)));
    await cluster.links.impose('isolated', cutOf(kind, ...around));
    await Promise.all(around.map(({ from, to }) => echo.isCutOffFrom(to, from)));
    await echo.receivesFrom('n2', 'n3');
    await cluster.links.lift('isolated');
    await Promise.all([
      echo.receivesFrom('n1', 'n2'),
      echo.receivesFrom('n2', 'n1'),
      echo.receivesFrom('n3', 'n1'),
    ]);
  });

  test('combines overlapping faults, and keeps them active across a restart', async () => {
    const { cluster, echo } = fixture();
    const flow = { from: 'n1', to: 'n2' };
    await cluster.links.impose('first', cutOf('black-hole', flow));
    await cluster.links.impose('second', cutOf('hold', flow));
    await expect(cluster.links.impose('second', [])).rejects.toThrow(/second/);
    await cluster.links.lift('first');
    await cluster.kill('n2');
    await cluster.start('n2');
    await echo.receivesFrom('n2', 'n3');
    expect((await echo.inbound('n2', 'n1')).hello.agoMs).toBeNull();
    await cluster.links.lift('second');
    await echo.receivesFrom('n2', 'n1');
    await expect(cluster.links.lift('second')).rejects.toThrow(/second/);
  });

  test('drops the requests and responses of clients, but not those of the observer', async () => {
    const { cluster, echo } = fixture();
    const before = await echo.counter('n1');
    const lost = () => echo.increment('n1', 'clients', lostRequestTimeoutMs);
    await cluster.links.impose('requests', cutOf('black-hole', { from: 'clients', to: 'n1' }));
    await expect(lost()).rejects.toBeInstanceOf(EndpointError);
    expect(await echo.counter('n1')).toBe(before);
    await cluster.links.reset();

    await cluster.links.impose('responses', cutOf('black-hole', { from: 'n1', to: 'clients' }));
    await expect(lost()).rejects.toBeInstanceOf(EndpointError);
    await eventually(async () => expect(await echo.counter('n1')).toBe(before + 1));
    await cluster.links.reset();

    await cluster.links.impose('late', cutOf('hold', { from: 'clients', to: 'n1' }));
    await expect(lost()).rejects.toBeInstanceOf(EndpointError);
    expect(await echo.counter('n1')).toBe(before + 1);
    await cluster.links.reset();
    // The held request arrives, although its client has already timed out.
    await eventually(async () => expect(await echo.counter('n1')).toBe(before + 2));
    await echo.increment('n1', 'clients');
    expect(await echo.counter('n1')).toBe(before + 3);
  });

  test('slows links down', async () => {
    const { cluster, echo } = fixture();
    const latencyMs = 300;
    await cluster.links.impose('slow', [
      { flow: { from: 'clients', to: 'n1' }, effect: { kind: 'latency', latencyMs, jitterMs: 0 } },
      {
        flow: { from: 'n1', to: 'clients' },
        effect: { kind: 'slicer', averageBytes: 20, variationBytes: 5, delayUs: 100 },
      },
    ]);
    const sentMs = performance.now();
    await echo.increment('n1', 'clients');
    expect(performance.now() - sentMs).toBeGreaterThan(latencyMs - 5);
    await cluster.links.reset();
  });
}
