/** Bugs that only stop progress, or that an API check finds, also name a line of the student's file. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { readSteps, stepsNamed } from './steps.ts';
import { firstUnmet } from './testing/first-unmet.ts';
import { edited, writeSolution } from './testing/solution.ts';
import { threadGuest } from '../web/runtime/testing/thread-guest.ts';

const steps = await readSteps();

const slips = [
  ['1.1', 'this.startElection();', '', 'tick'],
  ['1.1', "this.role = 'candidate';", '', 'onVoteResponse'],
  ['2.1', 'client?.respond(result);', 'client.reply(result);', 'commit'],
  ['2.1', 'this.propose({ term: this.currentTerm, command });', '', 'onWrite'],
  ['2.1', 'this.matchIndex.set(peer, index);', '', 'advanceCommit'],
  ['2.1', 'this.commitIndex = Math.max', 'this.committed = Math.max', 'commit'],
  ['2.1', 'client?.respond(result);', '', 'commit'],
  ['2.1', 'client.respond(this.registers.read(key));', '', 'onRead'],
  ['2.2', 'previous, request.prevLogTerm', 'previous, this.currentTerm', 'onAppendEntries'],
  ['2.3', '> this.matchIndexOf(peer)', '> this.matchIndex.get(peer)', 'onAppendResponse'],
  ['3.1', 'this.log.push(...record.entries);', '', 'onWrite'],
  ['4.3', 'this.reads[0] && ', '', 'serveReads'],
] as const;

test.each(slips)('at step %s, replacing "%s" with "%s" shows in %s', async (step, from, to, method) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-slip-'));
  const { source } = await writeSolution('typescript', folder.path, step);
  const program = threadGuest(edited(source, from, to));
  const unmet = await firstUnmet(program, stepsNamed(step, steps), undefined, { findsLines: true });
  expect(unmet).toMatchObject({ method });
});

test('a wrong response that the search finds shows in its handler', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-slip-'));
  const { source } = await writeSolution('typescript', folder.path, '2.3');
  const unmet = await firstUnmet(threadGuest(source), [], stepsNamed('2.6', steps)[0]);
  expect(unmet).toMatchObject({ rule: 'votes-for-newer-logs', method: 'onRequestVote' });
});
