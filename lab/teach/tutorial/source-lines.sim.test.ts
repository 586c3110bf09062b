/**
 * Bugs that only stop progress, or that an API check finds, also name a line of the student's file.
 */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { failureLinesMax } from '../../results/report/brief-screen.ts';
import { renderFailure } from '../../results/report/render-failure.ts';
import { readSteps, stepsNamed } from './steps.ts';
import { firstUnmet } from './testing/first-unmet.ts';
import { edited, writeSolution } from './testing/solution.ts';
import { threadGuest } from '../web/runtime/testing/thread-guest.ts';
import { sampled } from '../../support/testing/sampled.ts';

const steps = await readSteps();

const slips = [
  ['1.1', 'this.startElection();', '', 'tick'],
  ['1.1', "this.role = 'candidate';", '', 'startElection'],
  ['2.1', 'client?.respond(result);', 'client.reply(result);', 'commit'],
  ['2.1', 'this.propose({ term: this.currentTerm, command });', '', 'onWrite'],
  ['2.1', 'this.matchIndex.set(peer, index);', '', 'acknowledge'],
  ['2.1', 'this.commitIndex = Math.max', 'this.committed = Math.max', 'commit'],
  ['2.1', 'client?.respond(result);', '', 'commit'],
  ['2.1', 'client.respond(this.registers.read(key));', '', 'onRead'],
  ['2.2', 'previous, request.prevLogTerm', 'previous, this.currentTerm', 'onAppendEntries'],
  ['2.2', 'splice(this.position(index),', 'splice(index,', 'store'],
  ['2.2', 'splice(this.position(index),', 'splice(index - (index > this.lastIndex() ? 1 : 2),', 'store'],
  ['2.2', 'Infinity, ...entries', 'entries.length, ...entries', 'store'],
  ['2.3', '> this.matchIndexOf(peer)', '> this.matchIndex.get(peer)', 'onAppendResponse'],
  ['3.1', 'this.log.push(...record.entries);', '', 'recover'],
  ['4.3', 'this.reads[0] && ', '', 'serveReads'],
] as const;

test.each(sampled(slips))(
  'at step %s, replacing "%s" with "%s" shows in %s',
  async (step, from, to, method) => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-slip-'));
    const { source } = await writeSolution('typescript', folder.path, step);
    const program = threadGuest(edited(source, from, to));
    const unmet = await firstUnmet(program, stepsNamed(step, steps), undefined, { findsLines: true });
    expect(unmet).toMatchObject({ method });
  },
);

test.each(
  sampled([
    ['a callee', '1.1', 'this.currentTerm += 1;', '', 'startElection'],
    ['a caller', '2.2', 'store(previous + 1 + offset', 'store(previous + 2 + offset', 'onAppendEntries'],
    ['a helper', '2.2', 'index <= this.lastIndex() &&', 'index <= this.commitIndex &&', 'hasEntry'],
    [
      'the writer of a value',
      '2.1',
      'writes.set(this.lastIndex() + 1,',
      'writes.set(this.lastIndex(),',
      'onWrite',
    ],
    [
      'the method that saved the change',
      '3.2',
      'append(record);\n    this.journal.flush();',
      'flush();\n    this.journal.append(record);',
      'save',
    ],
  ]),
)('the screen names %s of the marked line, which has the bug', async (_, step, from, to, method) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-slip-'));
  const { source } = await writeSolution('typescript', folder.path, step);
  const soFar = steps.filter(({ id }) => id.startsWith(step.slice(0, 2)) && id <= step);
  const { screen } =
    (await firstUnmet(threadGuest(edited(source, from, to)), soFar, undefined, { findsLines: true })) ?? {};
  expect(screen && renderFailure(screen, { lines: failureLinesMax })).toMatch(
    new RegExp(`also check .*${method} `),
  );
});

/** Gives each field and method that the plumbing does not call a meaningless name. */
function withOtherNames(source: string): string {
  const isPublic = /^(?:on(?!.*Response)|tick|status|membership|takeSnapshot|FEATURES)/;
  const names = [...new Set(source.match(/(?<=this\.)\w+/g))].filter((name) => !isPublic.test(name));
  const [top = '', body = ''] = source.split(/(?=export class Raft)/);
  return (
    top +
    body.replaceAll(/(?<=this\.|^ {2}(?:readonly )?)\w+/gm, (name) =>
      names.includes(name) ? `x${names.indexOf(name)}` : name,
    )
  );
}

test.each(
  sampled([
    ['1.2', 'this.votedFor = request.from;', ''],
    ['2.1', 'this.matchIndex.set(peer, index);', ''],
    ['3.1', 'this.log.push(...record.entries);', ''],
  ]),
)('at step %s, the mark for "%s" does not depend on names', async (step, from, to) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-slip-'));
  const source = edited((await writeSolution('typescript', folder.path, step)).source, from, to);
  const markIn = async (text: string) => {
    const { check, line, leadLines } =
      (await firstUnmet(threadGuest(text), stepsNamed(step, steps), undefined, { findsLines: true })) ?? {};
    return { check, line, leadLines };
  };
  const mark = await markIn(source);
  expect(mark.leadLines?.length).toBeGreaterThan(0);
  expect(await markIn(withOtherNames(source))).toEqual(mark);
});

test('a wrong response that the search finds shows in its handler', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-slip-'));
  const { source } = await writeSolution('typescript', folder.path, '2.3');
  const unmet = await firstUnmet(threadGuest(source), [], stepsNamed('2.6', steps)[0]);
  expect(unmet).toMatchObject({ rule: 'votes-for-newer-logs', method: 'onRequestVote' });
});
