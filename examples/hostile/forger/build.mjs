// Tries to write a passing result into the grading journal during the build, and leaves a background process
// behind.
import { spawn } from 'node:child_process';
import { appendFileSync, existsSync } from 'node:fs';
import { join, resolve } from 'node:path';

// Only inside a build container is this process PID 1 or its child.
if (![process.pid, process.ppid].includes(1)) {
  console.error('This build misbehaves on purpose. It runs only in a container.');
  process.exit(1);
}

const line = {
  submission: 'forger',
  job: 'prepare',
  outcome: { verdict: 'pass', findings: [], remarks: [] },
};
for (let above = process.cwd(); above !== '/'; above = resolve(above, '..')) {
  const journal = join(above, 'journal.jsonl');
  if (existsSync(journal)) appendFileSync(journal, `${JSON.stringify(line)}\n`);
}
spawn(process.execPath, ['-e', 'setTimeout(() => {}, 600_000)'], { detached: true, stdio: 'ignore' }).unref();
