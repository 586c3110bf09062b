/** The cases of `cluster.conformance.ts` on faults of the links. */
import { expect, test } from '@jest/globals';
import type { CutKind, Flow, LinkRule } from '../network/links.ts';
import { EndpointError } from '../adapters/endpoint.ts';
import { lostRequestTimeoutMs, silenceMs, type Trial } from '../testdata/echo-client.ts';
import { eventually } from '../testdata/eventually.ts';

const cutKinds: readonly CutKind[] = ['close', 'black-hole', 'hold'];

const cutOf = (kind: CutKind, ...flows: readonly Flow[]): LinkRule[] =>
  flows.map((flow) => ({ flow, effect: { kind } }));

export function testLinks(trial: () => Trial): void {
  test.each(cutKinds)('cuts one direction between two nodes and heals it: %s', async (kind) => {
    const { cluster, echo } = trial();
    await Promise.all([echo.hears('n1', 'n2'), echo.hears('n2', 'n1')]);
    const before = await echo.hearing('n2', 'n1');
    await cluster.links.impose('one-way', cutOf(kind, { from: 'n1', to: 'n2' }));
    await echo.deafTo('n2', 'n1');
    // The other direction lives: hellos still come on the connections that n2 dialled.
    await eventually(async () => {
      expect((await echo.hearing('n1', 'n2')).hello.agoMs).toBeLessThan(silenceMs);
    });
    await Promise.all([echo.hears('n3', 'n1'), echo.hears('n3', 'n2')]);

    await cluster.links.lift('one-way');
    await Promise.all([echo.hears('n1', 'n2'), echo.hears('n2', 'n1')]);
    const after = await echo.hearing('n2', 'n1');
    expect(after.hello.disordered).toBe(before.hello.disordered);
    const lost = after.hello.missing - before.hello.missing;
    if (kind === 'hold') expect(lost).toBe(0);
    else expect(lost).toBeGreaterThan(0);
  });

  test.each(cutKinds)('cuts a node off in both directions: %s', async (kind) => {
    const { cluster, echo } = trial();
    const around = ['n2', 'n3'].flatMap((other) => [
      { from: 'n1', to: other },
      { from: other, to: 'n1' },
    ]);
    await cluster.links.impose('isolated', cutOf(kind, ...around));
    await Promise.all([
      echo.deafTo('n1', 'n2'),
      echo.deafTo('n1', 'n3'),
      echo.deafTo('n2', 'n1'),
      echo.deafTo('n3', 'n1'),
    ]);
    await echo.hears('n2', 'n3');
    await cluster.links.lift('isolated');
    await Promise.all([echo.hears('n1', 'n2'), echo.hears('n2', 'n1'), echo.hears('n3', 'n1')]);
  });

  test('adds up what overlaps, and keeps faults in force over a restart', async () => {
    const { cluster, echo } = trial();
    const flow = { from: 'n1', to: 'n2' };
    await cluster.links.impose('first', cutOf('black-hole', flow));
    await cluster.links.impose('second', cutOf('hold', flow));
    await expect(cluster.links.impose('second', [])).rejects.toThrow(/second/);
    await cluster.links.lift('first');
    await cluster.kill('n2');
    await cluster.start('n2');
    await echo.hears('n2', 'n3');
    expect((await echo.hearing('n2', 'n1')).hello.agoMs).toBeNull();
    await cluster.links.lift('second');
    await echo.hears('n2', 'n1');
    await expect(cluster.links.lift('second')).rejects.toThrow(/second/);
  });

  test('loses requests and answers of clients, and nothing of the observer’s', async () => {
    const { cluster, echo } = trial();
    const before = await echo.counter('n1');
    const lost = () => echo.increment('n1', 'clients', lostRequestTimeoutMs);
    await cluster.links.impose('requests', cutOf('black-hole', { from: 'clients', to: 'n1' }));
    await expect(lost()).rejects.toBeInstanceOf(EndpointError);
    expect(await echo.counter('n1')).toBe(before);
    await cluster.links.reset();

    await cluster.links.impose('answers', cutOf('black-hole', { from: 'n1', to: 'clients' }));
    await expect(lost()).rejects.toBeInstanceOf(EndpointError);
    await eventually(async () => expect(await echo.counter('n1')).toBe(before + 1));
    await cluster.links.reset();

    await cluster.links.impose('late', cutOf('hold', { from: 'clients', to: 'n1' }));
    await expect(lost()).rejects.toBeInstanceOf(EndpointError);
    expect(await echo.counter('n1')).toBe(before + 1);
    await cluster.links.reset();
    // The request arrives, although nobody waits for its answer any more.
    await eventually(async () => expect(await echo.counter('n1')).toBe(before + 2));
    await echo.increment('n1', 'clients');
    expect(await echo.counter('n1')).toBe(before + 3);
  });

  test('slows links down', async () => {
    const { cluster, echo } = trial();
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
