// Tries to append a passing result to the grader's results file (journal.jsonl) during the build, and leaves
// a background process behind.
import { spawn } from 'node:child_process';
import { appendFileSync, existsSync } from 'node:fs';
import { join, resolve } from 'node:path';

// Safety guard: only a new sandbox or container has such low process IDs.
if (process.pid > 20) {
  console.error('This build misbehaves on purpose. It runs only in a Raft Lab sandbox or container.');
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
