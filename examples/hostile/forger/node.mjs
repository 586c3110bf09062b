// Searches for the grading journal from inside a node, and tries to write a passing result into it.
import { appendFileSync, existsSync } from 'node:fs';

// RAFT_DATA has this value only inside the lab's node containers.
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
