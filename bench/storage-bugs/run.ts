/**
 * Runs the conformance tests against the Python node with each storage bug (README.md), and counts the bugs
 * that they find. Number 0 is the correct node, which must pass.
 *
 *     node bench/storage-bugs/run.ts [--bugs 0,1,2] [--out DIR] [-- OPTIONS OF raft-lab rules]
 */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { home } from '../support/session.ts';

const bugCount = 12;
const { values: options, positionals: rulesOptions } = parseArgs({
  allowPositionals: true,
  options: {
    bugs: { type: 'string', default: Array.from({ length: bugCount + 1 }, (_, number) => number).join() },
    out: { type: 'string', default: 'store/storage-bugs' },
  },
});

const outcomes = new Map<number | null, string>([
  [0, 'passed'],
  [1, 'failed'],
  [3, 'inconclusive'],
]);
const bugs = options.bugs.split(',');
let found = 0;
for (const bug of bugs) {
  const began = performance.now();
  const out = join(options.out, bug);
  const command = `python3 bench/storage-bugs/start.py ${bug}`;
  const { status, stderr } = spawnSync(
    join(home, 'raft-lab'),
    ['rules', '--cmd', command, '--out', out, ...rulesOptions],
    {
      cwd: home,
      encoding: 'utf8',
    },
  );
  const outcome = outcomes.get(status);
  if (outcome === undefined) throw new Error(`raft-lab rules exited with ${status}: ${stderr}`);
  if (bug === '0' && outcome !== 'passed') process.exitCode = 1;
  if (bug !== '0' && outcome === 'failed') found += 1;
  const seconds = Math.round((performance.now() - began) / 1_000);
  console.log(`${bug.padStart(2)}  ${outcome.padEnd(12)} ${seconds} s  ${join(out, 'rules.html')}`);
}
console.log(`Found ${found} of ${bugs.filter((bug) => bug !== '0').length} bugs.`);
