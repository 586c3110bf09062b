import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { siblingModule } from './sibling-module.ts';

test.each(['main.ts', 'main.js'])('a thread for %s starts in a process with V8 flags', (file) => {
  const program = `
    const { threadArguments } = require(${JSON.stringify(siblingModule(import.meta.url, 'sibling-module'))});
    new worker_threads.Worker('console.log("started")', { eval: true, execArgv: threadArguments('${file}') });`;
  const flags = ['--max-old-space-size=500', '--single-threaded-gc'];
  expect(execFileSync(process.execPath, [...flags, '--eval', program], { encoding: 'utf8' })).toBe(
    'started\n',
  );
});
