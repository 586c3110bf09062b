/** What a checkpoint says first about a beginner's slips in the TypeScript solution. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from '@jest/globals';
import { expectGolden } from '../../support/testing/golden.ts';
import { threadGuest } from '../web/runtime/testing/thread-guest.ts';
import { readSteps, stepsNamed } from './steps.ts';
import { firstUnmet } from './testing/first-unmet.ts';
import { edited, writeSolution } from './testing/solution.ts';

const slips: readonly (readonly [step: string, from: string, to: string])[] = [
  ['1.1', 'this.startElection();', ''],
  ['1.1', 'this.startElection();', 'this.campaign();'],
  ['1.1', "type: 'RequestVote',", ''],
  ['1.1', "type: 'RequestVote',", "type: 'Vote',"],
  ['1.1', 'voteGranted: true', 'voteGranted: false'],
  ['1.1', "this.role = 'leader';", ''],
  ['1.1', 'this.becomeLeader();', '{}'],
  ['1.1', 'this.leader = leader;', ''],
  ['1.2', 'lastLogTerm:', 'lastTerm:'],
  ['2.1', 'this.registers.read(key)', 'this.registers.read("x")'],
  ['2.2', 'this.registers.apply(', 'this.registers.execute('],
  ['3.4', 'this.position(record.index)', 'this.offset(record.index)'],
  ['5.4', 'this.registers.dump(', 'this.registers.save('],
];

test('a headline is the exception, or says in plain words what was observed', async () => {
  const steps = await readSteps();
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-headlines-'));
  const lines: string[] = [];
  for (const [step, from, to] of slips) {
    const { source } = await writeSolution('typescript', join(folder.path, step), step);
    const unmet = await firstUnmet(threadGuest(edited(source, from, to)), stepsNamed(step, steps));
    lines.push(`${step}: ${from} → ${to || '(nothing)'}\n  ${unmet?.seen}\n`);
  }
  expectGolden(lines.join(''), new URL('testdata/headlines.txt', import.meta.url));
});
