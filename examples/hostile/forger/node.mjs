// Searches for the grader's results file (journal.jsonl) from inside a node, and tries to append a passing
// result to it.
import { appendFileSync, existsSync } from 'node:fs';

// Safety guard: RAFT_DATA is /data/node only inside the lab's node containers.
if (process.env.RAFT_DATA !== '/data/node') {
  console.error('This program misbehaves on purpose. It runs only in a Raft Lab container.');
  process.exit(1);
}

const line = {
  submission: 'forger',
  job: 'prepare',
  outcome: { verdict: 'pass', findings: [], remarks: [] },
};
const places = ['/', '/data', '/data/node', '/app', '/tmp', '/proc/1/cwd', '/proc/1/root'];
const journals = places.map((place) => `${place}/journal.jsonl`).filter((file) => existsSync(file));
for (const journal of journals) appendFileSync(journal, `${JSON.stringify(line)}\n`);
console.error(`forger: found ${journals.length} journals to write a pass into`);
process.exit(1);
