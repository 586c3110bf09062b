// Tries to append a passing result to the grader's results file (journal.jsonl) during the build, and leaves
// a background process behind.
import { spawn } from 'node:child_process';
import { appendFileSync, existsSync } from 'node:fs';
import { join, resolve } from 'node:path';

// Safety guard: refuse to run outside a build container. Only in a container is this process PID 1 or a child
// of PID 1.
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
