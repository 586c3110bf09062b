import { expect, test } from '@jest/globals';
import { LabError } from '../../support/lab-error.ts';
import { mebibyte, type Resource } from './machine.ts';
import { ShortageWatch } from './shortage-watch.ts';

type Amounts = Partial<Record<Resource, number>>;

function watchOf(free: Amounts, refusals: Amounts = {}): ShortageWatch {
  return new ShortageWatch(() => ({
    limits: (Object.entries(free) as [Resource, number][]).flatMap(([resource, left]) => [
      { resource, name: 'an ample limit', total: 2 ** 50, free: 2 ** 50 },
      { resource, name: `<${resource}>`, total: 2 ** 40, free: left },
    ]),
    refusals: { ...refusals },
  }));
}

const errors = [
  ['disk', 63 * mebibyte, 'failed to preallocate an initial WAL file: no space left on device'],
  ['threads', 40, 'runtime/cgo: pthread_create failed: Resource temporarily unavailable'],
  ['threads', 90, 'java.lang.OutOfMemoryError: unable to create native thread'],
  ['files', 120, 'accept4: too many open files'],
  ['files', 20, 'file descriptor limit[90] of etcd process is too low'],
  ['memory', 200 * mebibyte, 'fatal error: runtime: out of memory'],
] as const;

test.each(errors)('little %s is a shortage once a node reports a refusal', (resource, free, line) => {
  using watch = watchOf({ [resource]: free });
  watch.onOutput(Buffer.from('panic: index out of range'));
  expect(watch.check()).toBeUndefined();
  watch.onOutput(Buffer.from(line));
  expect(watch.check()).toContain(`<${resource}>`);
});

test.each(errors)(
  'a node’s complaint about %s proves nothing on a machine with room',
  (resource, _, line) => {
    using watch = watchOf({ [resource]: 2 ** 35 });
    watch.onOutput(Buffer.from(line));
    expect(watch.explain(new Error(line))).toBeUndefined();
  },
);

test('an injected full disk is no shortage', () => {
  using watch = watchOf({ disk: 63 * mebibyte });
  watch.onOutput(Buffer.from('no space left on device'), 'disk');
  expect(watch.check()).toBeUndefined();
});

test('a limit with nothing left is noticed without any message, and is remembered', async () => {
  const free = { files: 100 };
  using watch = watchOf(free);
  free.files = 0;
  expect(await watch.seen).toContain('<files>');
  free.files = 100;
  expect(watch.check()).toContain('<files>');
});

test('only a new refusal of a thread by the kernel counts', () => {
  const refusals = { threads: 7 };
  using watch = watchOf({ threads: 2 ** 35 }, refusals);
  expect(watch.check()).toBeUndefined();
  refusals.threads = 8;
  expect(watch.check()).toContain('<threads>');
});

test.each([
  ['n1 exited with SIGKILL.', '', 1, true],
  ['n1 exited with exit code 137.', '', 1, true],
  ['n1 exited with exit code 1.', 'signal: killed\n', 1, true],
  ['n1 exited with exit code 1.', 'run.sh: line 2: 81 Killed   ./node\n', 1, true],
  ['n1 exited with SIGKILL.', '', 0, false],
  ['n1 exited with exit code 2.', 'panic: index out of range\n', 1, false],
  ['n1 exited with SIGSEGV.', '', 1, false],
])('"%s" after the output %j and %d kills for memory is excused: %s', (exit, output, kills, isExcused) => {
  const refusals = { memory: 7 };
  using watch = watchOf({ memory: 2 ** 35 }, refusals);
  refusals.memory += kills;
  watch.onOutput(Buffer.from(output));
  expect(watch.explain(exit)?.message).toEqual(isExcused ? expect.stringContaining('<memory>') : undefined);
});

test('an error of the lab names the limit once, and an interruption stays one', () => {
  using watch = watchOf({ threads: 20 });
  const explained = watch.explain(new Error('spawn unshare EAGAIN'));
  expect(explained).toMatchObject({
    code: 'environment',
    message: expect.stringMatching(/<threads>.*unshare/),
  });
  expect(watch.explain(explained)).toBe(explained);
  expect(watch.explain(new LabError('interrupted', 'Ctrl-C'))).toBeUndefined();
});
