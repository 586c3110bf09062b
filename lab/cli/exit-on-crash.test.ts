import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { main } from './testdata/command-line.ts';

test.each([
  ['an uncaught exception', 'process.once("beforeExit", () => { throw new Error("injected"); })'],
  ['an unhandled rejection', 'process.once("beforeExit", () => { Promise.reject(new Error("injected")); })'],
  [
    'a library that is missing',
    `(await import("node:module")).registerHooks({ resolve(name, context, next) {
      if (name === "commander") throw new Error("injected");
      return next(name, context);
    } })`,
  ],
])('%s exits with the code for a failure of the lab', (_, script) => {
  const flags = [
    '--conditions=raft-lab:source',
    '--import',
    `data:text/javascript,${encodeURIComponent(script)}`,
  ];
  expect(spawnSync(process.execPath, [...flags, main, '--version'], { encoding: 'utf8' })).toMatchObject({
    status: 4,
    stderr: expect.stringMatching(/internal error[^]*injected/),
  });
});

test.each([
  [{ code: 'EMFILE' }, /ulimit -Hn/],
  [{ code: 'EAGAIN', syscall: 'spawn sh' }, /ulimit -u/],
  [{ code: 'EAGAIN', syscall: 'write' }, /internal error/],
])('the uncaught error %j is reported as %s', (fields, message) => {
  const script = `throw Object.assign(new Error(), ${JSON.stringify(fields)})`;
  const flags = ['--require', join(import.meta.dirname, 'exit-on-crash.cjs'), '--eval', script];
  expect(spawnSync(process.execPath, flags, { encoding: 'utf8' })).toMatchObject({
    status: 4,
    stderr: expect.stringMatching(message),
  });
});
