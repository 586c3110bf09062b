import { expect, test } from '@jest/globals';
import { validExcuse } from './exits.ts';

const dump = 'goroutine 7 [running]:\nmain.main()\n\t/kv/main.go:9 +0x1d\n';
const traceback = 'Traceback (most recent call last):\n  File "kv.py", line 1\nKeyError: 3\n';
const java = 'Exception in thread "main" java.lang.Error\n\tat Kv.main(Kv.java:3)\n';
const end = (how: number | string, output = '') =>
  typeof how === 'number' ? { code: how, signal: null, output } : { code: null, signal: how, output };

test.each([
  end('SIGABRT'),
  end('SIGKILL'),
  end(139),
  end(101),
  end(2, dump),
  end(0, `panic: no leader\n\n${dump}`),
  end(1, traceback),
  end(1, java),
  end(1, 'Error: x\n    at /kv.js:1:1\n\nNode.js v24.0.0\n'),
  { ...end(0), limit: 'it used too much memory' },
])('%j is a crash, which only broken storage excuses', (crash) => {
  expect(validExcuse(crash, 'no-member')).toBeUndefined();
  expect(validExcuse(crash, 'failed-disk')).toBe('failed-disk');
});

test.each([
  end(0),
  end(1, 'the member has been permanently removed from the cluster\n'),
  end(2, 'cannot join\n'),
  end(255),
  end('SIGTERM'),
  end(143),
  end(1, `${traceback}removed, shutting down\n`),
  end(0, java),
])('%j is orderly, but not allowed for a member', (exit) => {
  expect(validExcuse(exit, 'no-member')).toBe('no-member');
  expect(validExcuse(exit, undefined)).toBeUndefined();
});
