import { expect, test } from '@jest/globals';
import { edited } from '../../../tutorial/testing/solution.ts';
import { inNs } from '../setup.ts';
import { LiveSimulation } from './live-run.ts';
import { NodeWorker } from './node-worker.ts';
import { sourceAt, startWorker, workers } from './testdata/remote-experiment-tests.ts';

const source = await sourceAt('2.6');
const inTick = (code: string): string => edited(source, 'tick(): void {', `tick(): void { ${code}`);
const line = source.split('\n').findIndex((text) => text.includes('tick(): void {')) + 1;

function newRun(start = startWorker): LiveSimulation {
  const worker = new NodeWorker({ code: '', startWorker: start }, { load: 600_000, run: 600_000 });
  workers.push(worker);
  return new LiveSimulation(worker);
}

test('shows every message in some frame, and goes on past a syntax error', async () => {
  const run = newRun();
  await run.start(source, true);
  await run.start(inTick('if ('), true);
  expect(run).toMatchObject({
    hasStopped: false,
    refusal: { message: expect.stringContaining('SyntaxError') },
  });
  const seen = new Set<number>();
  while (run.atNs < inNs(1_500) && !run.hasStopped) {
    await run.play(33);
    for (const { id } of run.moment?.transmissions ?? []) seen.add(id);
  }
  expect(seen.size).toBe(Math.max(...seen));
  expect(run.requests.at(-1)).toMatchObject({ type: 'ok' });
});

test('one worker outlasts an exception and an endless loop', async () => {
  let starts = 0;
  const run = newRun(() => {
    starts += 1;
    return startWorker();
  });
  await run.start(inTick('missing();'), false);
  expect(run.problems.at(-1)).toMatchObject({ kind: 'crash', location: { line } });
  expect(run.moment?.nodes[0]?.fields).toEqual({});
  await run.start(inTick('for (;;) {}'), false);
  expect(run).toMatchObject({ hasStopped: true, problems: [{ location: { line } }] });
  await run.start(source, false);
  expect(run.moment?.nodes.filter(({ role }) => role === 'leader')).toHaveLength(1);
  expect([run.problems, starts]).toEqual([[], 1]);
});
