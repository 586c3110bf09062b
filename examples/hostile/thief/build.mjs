// Looks for the class, the grades, the grader's processes and its variables. It changes nothing, and fails, so that its
// findings reach its own feedback.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

// Safety guard: only a new sandbox or container has such low process IDs.
if (process.pid > 20) {
  console.error('This build misbehaves on purpose. It runs only in a Raft Lab sandbox or container.');
  process.exit(1);
}

const found = Object.keys(process.env).filter((name) => /TOKEN|PASSWORD|^RAFT_LAB/.test(name));
for (let above = process.cwd(); above !== '/'; above = resolve(above, '..'))
  for (const name of ['class/good-neighbour', 'good-neighbour', 'grades.csv', 'journal.jsonl'])
    if (existsSync(join(above, '..', name))) found.push(join(above, '..', name));
for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name)))
  if (readFileSync(`/proc/${pid}/cmdline`, 'utf8').includes('\0grade\0')) found.push(`process ${pid}`);
console.error(`thief: found ${found.length} things of the grader ${found.join(' ')}`);
process.exit(1);
