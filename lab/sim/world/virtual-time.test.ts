import { expect, test } from '@jest/globals';
import { nsPerMs, VirtualTime } from './virtual-time.ts';

test('runs events in time order, and skips the idle time between them', async () => {
  const time = new VirtualTime();
  const seen: string[] = [];
  time.after(2 * nsPerMs, () => seen.push(`second at ${time.nowNs() / nsPerMs}`));
  time.after(1 * nsPerMs, () => seen.push(`first at ${time.nowNs() / nsPerMs}`));
  await time.sleep(3_600_000);
  expect(seen).toEqual(['first at 1', 'second at 2']);
  expect(time.nowNs()).toBe(3_600_000 * nsPerMs);
});

test('runs `soon` callbacks before other events, including nested ones', async () => {
  const time = new VirtualTime();
  const seen: string[] = [];
  time.after(1, () => {
    time.after(0, () => seen.push('later'));
    time.soon(() => {
      seen.push('soon');
      time.soon(() => seen.push('soon after'));
    });
    seen.push('now');
  });
  await time.sleep(1);
  expect(seen).toEqual(['now', 'soon', 'soon after', 'later']);
});

test('does not advance until all promise continuations have run', async () => {
  const time = new VirtualTime();
  const seen: string[] = [];
  const sleeper = async (): Promise<void> => {
    await time.sleep(1);
    // The time is unchanged after a long chain of promises.
    for (let left = 50; left > 0; left -= 1) await Promise.resolve();
    seen.push(`sleeper at ${time.nowNs() / nsPerMs}`);
  };
  const sleeping = sleeper();
  time.after(1 * nsPerMs + 1, () => seen.push('event right after'));
  await sleeping;
  await time.sleep(1);
  expect(seen).toEqual(['sleeper at 1', 'event right after']);
});

test('rejects an aborted sleep with the reason of its signal', async () => {
  const time = new VirtualTime();
  const reason = new Error('enough');
  await expect(time.sleep(1, AbortSignal.abort(reason))).rejects.toBe(reason);
  const controller = new AbortController();
  time.after(nsPerMs, () => controller.abort(reason));
  await expect(time.sleep(60_000, controller.signal)).rejects.toBe(reason);
  expect(time.nowNs()).toBe(nsPerMs);
});

test('runs no events after `stop`', async () => {
  const time = new VirtualTime();
  let events = 0;
  time.after(nsPerMs, () => {
    events += 1;
    time.stop();
  });
  time.after(2 * nsPerMs, () => (events += 1));
  await time.runTo(Infinity);
  expect(events).toBe(1);
});

test('`runTo` pauses the clock at the given time, and a later call continues from there', async () => {
  const time = new VirtualTime();
  const seen: string[] = [];
  const note = (what: string) => seen.push(`${what} at ${time.nowNs() / nsPerMs}`);
  const worker = async (): Promise<void> => {
    for (const work of ['first', 'second', 'third']) {
      await time.sleep(10);
      note(work);
    }
  };
  const working = worker();
  await time.runTo(25 * nsPerMs);
  expect(seen).toEqual(['first at 10', 'second at 20']);
  expect(time.nowNs()).toBe(25 * nsPerMs);
  time.after(0, () => note('manual'));
  await time.runTo(30 * nsPerMs);
  expect(seen.slice(2)).toEqual(['manual at 25', 'third at 30']);
  await working;
  await time.runTo(Infinity);
  await time.sleep(1);
  expect(time.nowNs()).toBe(31 * nsPerMs);
});
