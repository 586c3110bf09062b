import { expect, test } from '@jest/globals';
import { recordLoad } from './record-load.ts';
import { Recorder } from './recorder.ts';

test('records the CPU time of the nodes only for whole seconds after one without a write', async () => {
  let seconds = 0;
  const nowNs = (): number => seconds * 1e9;
  const recorder = new Recorder(nowNs, { append: () => undefined, close: () => Promise.resolve() });
  const stop = new AbortController();
  const sleep = (): Promise<void> => {
    if (seconds === 2)
      recorder.record({ process: 0, type: 'ok', f: 'write', key: 'x', value: 'a', node: 'n1' });
    seconds += 1;
    if (seconds === 5) stop.abort();
    return Promise.resolve();
  };
  const cluster = {
    clock: { nowNs, sleep },
    processorWaitMs: () => seconds * 900,
    measureNodesCpu: () => () => 800,
  };
  await recordLoad(cluster, recorder, stop.signal);
  const waits = recorder.events.filter((event) => event.f === 'processor-wait');
  expect(waits.map(({ value }) => value.nodesCpuMs)).toEqual([undefined, 800, undefined, undefined, 800]);
});
