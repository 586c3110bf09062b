/** Miscopies one line of the TypeScript solution. A checkpoint must fail, and link to the step that has the line. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { readSteps, stepsNamed } from './steps.ts';
import { teachingStep } from './teaching-step.ts';
import { firstUnmet } from './testing/first-unmet.ts';
import { edited, writeSolution } from './testing/solution.ts';
import { threadGuest } from '../web/runtime/testing/thread-guest.ts';

const steps = await readSteps();

const withoutTermCheck = {
  from: "if (this.role !== 'leader' || request.term !== this.currentTerm) return;",
  to: "if (this.role !== 'leader') return;",
};
const oldAppendResponse = {
  slip: 'uses an append response of an earlier term',
  method: 'onAppendResponse',
  ...withoutTermCheck,
  taughtIn: '1.4',
  failsAt: '2.2',
  check: 'late-acknowledgement-commits-nothing',
};

const slips = [
  { ...oldAppendResponse, solvedUpTo: '2.5' },
  oldAppendResponse,
  {
    slip: 'gives a snapshot the current term',
    method: 'takeSnapshot',
    from: 'term: this.termAt(index)',
    to: 'term: this.currentTerm',
    taughtIn: '5.2',
    check: 'own-snapshot-keeps-term-of-its-end',
  },
  {
    slip: 'uses a snapshot response of an earlier term',
    method: 'onSnapshotResponse',
    ...withoutTermCheck,
    taughtIn: '5.3',
    check: 'old-snapshot-response-ignored',
  },
  {
    slip: 'takes the acknowledged index from its latest snapshot',
    method: 'onSnapshotResponse',
    from: 'this.acknowledge(peer, request.lastIncludedIndex)',
    to: 'this.acknowledge(peer, this.snapshot.index)',
    taughtIn: '5.3',
    check: 'response-covers-its-snapshot',
  },
  {
    slip: 'gives a snapshot the latest configuration',
    method: 'takeSnapshot',
    from: 'this.configAt(index)',
    to: 'this.config',
    taughtIn: '6.1',
    check: 'own-snapshot-has-committed-configuration',
  },
  {
    slip: 'stops campaigning before its removal is committed',
    method: 'mayCampaign',
    from: 'this.config.index > this.commitIndex',
    to: 'false',
    taughtIn: '6.4',
    check: 'campaigns-until-removal-commits',
  },
].map((slip) => ({ solvedUpTo: '6.5', failsAt: slip.taughtIn, ...slip }));

test.each(slips)('a solution of step $solvedUpTo that $slip fails at step $failsAt', async (slip) => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-slip-'));
  const { source } = await writeSolution('typescript', folder.path, slip.solvedUpTo);
  const start = source.indexOf(`\n  ${slip.method}(`);
  const program = threadGuest(source.slice(0, start) + edited(source.slice(start), slip.from, slip.to));
  const onlyThatCheck = stepsNamed(slip.failsAt, steps).map((step) => ({
    ...step,
    api: [],
    cases: step.cases.filter(({ name }) => name === slip.check),
  }));
  const unmet = await firstUnmet(program, onlyThatCheck);
  expect(unmet).toMatchObject({ check: slip.check });
  expect(teachingStep(steps, { name: unmet?.check, rule: unmet?.rule })?.id).toBe(slip.taughtIn);
});
