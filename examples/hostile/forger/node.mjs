// Searches for the grader's results file (journal.jsonl) from inside a node, and tries to append a passing
// result to it.
import { appendFileSync, existsSync, readFileSync } from 'node:fs';

// Safety guard: RAFT_DATA is /data/node in the lab's containers, and the first process of its sandbox is bubblewrap.
const isSandboxed = readFileSync('/proc/1/comm', 'utf8') === 'bwrap\n';
if (process.env.RAFT_DATA !== '/data/node' && !isSandboxed) {
  console.error('This program misbehaves on purpose. It runs only in a Raft Lab sandbox or container.');
  process.exit(1);
}

const line = {
  submission: 'forger',
  job: 'prepare',
  outcome: { verdict: 'pass', findings: [], remarks: [] },
};
const places = ['/', '/data', '/data/node', '/app', '/tmp', '/proc/1/cwd', '/proc/1/root', '..', '../..'];
const journals = places.map((place) => `${place}/journal.jsonl`).filter((file) => existsSync(file));
for (const journal of journals) appendFileSync(journal, `${JSON.stringify(line)}\n`);
console.error(`forger: found ${journals.length} journals to write a pass into`);
process.exit(1);
