/** A checkpoint names a rule only if the evidence proves it, and shows where the node first went wrong. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { describeRule } from '../../check/rules/rules.ts';
import { threadGuest } from '../web/runtime/testing/thread-guest.ts';
import { readSteps, stepsNamed } from './steps.ts';
import { firstUnmet } from './testing/first-unmet.ts';
import { edited, writeSolution } from './testing/solution.ts';

const steps = await readSteps();

async function screenOf(
  id: string,
  check: string,
  [from, to]: readonly [string, string],
  findsLines = false,
) {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-proven-'));
  const { source } = await writeSolution('typescript', folder.path, id);
  const only = stepsNamed(id, steps).map((step) => ({
    ...step,
    api: step.api.filter(({ name }) => name === check),
    cases: step.cases.filter(({ name }) => name === check),
  }));
  const unmet = await firstUnmet(threadGuest(edited(source, from, to)), only, undefined, { findsLines });
  expect(unmet).toMatchObject({ check });
  const { facts = [], links = [], steps: events = [] } = unmet?.screen ?? {};
  return {
    events,
    method: unmet?.method,
    rows: new Map([...facts, ...links].map(([label, text]) => [label, text])),
  };
}

const truncation = 'this.position(index), Infinity';
const slips = {
  keepsVote: ['this.votedFor = null;', ''],
  refusesEqualLog: ['Index < this.lastIndex()', 'Index <= this.lastIndex()'],
  truncatesTooFew: [truncation, 'this.position(index) + 1, Infinity'],
  truncatesTooMany: [truncation, 'this.position(index) - Number(index <= this.lastIndex()), Infinity'],
  misreportsLog: ['lastLogTerm: this.', 'lastLogTerm: 0 * this.'],
  neverCampaigns: ['this.startElection();', ''],
  neverLeads: ['this.becomeLeader();', '{}'],
  neverCommits: ['this.matchIndex.set(peer, index);', ''],
  skipsLastEntry: ['let index = this.lastIndex(); index >', 'let index = this.lastIndex() - 1; index >'],
  keepsConflicts: [
    'offset, entry.term))',
    'offset, entry.term) && (offset > 0 || previous === this.lastIndex()))',
  ],
  neverResponds: ['client?.respond(result);', ''],
  forgetsLog: ['this.log.push(...record.entries);', ''],
  ignoresHigherTerm: ['this.observeTerm(response.term);', ''],
  rejectsPendingWrites: ['client.maybe();', 'client.notLeader(null);'],
  repeatsNoVote: [' && this.votedFor !== request.from)', ')'],
  stepsDownEarly: ['now() - 2 * ELECTION_MAX_MS', 'now() - 20'],
  forgetsOwnEntries: [
    "this.save({ type: 'entries',",
    "if (this.role !== 'leader') this.save({ type: 'entries',",
  ],
  matchesWholeLog: ['this.matchIndex.set(peer, index);', 'this.matchIndex.set(peer, this.lastIndex());'],
  readsEarly: ['if (!this.hasCommittedInTerm()) return client.notLeader(null);', ''],
} as const;

test.each([
  ['refusesEqualLog', '2.4', 'shorter-log-loses', 'votes-for-newer-logs'],
  ['truncatesTooMany', '2.2', 'late-acknowledgement-commits-nothing', 'truncates-conflicts-only'],
  ['neverCampaigns', '1.1', 'one-leader', 'voters-campaign'],
  ['neverLeads', '1.1', 'one-leader', 'leader-serves'],
  ['neverCommits', '2.1', 'reads-what-was-written', 'commits-what-quorum-holds'],
  ['skipsLastEntry', '2.1', 'reads-what-was-written', 'commits-what-quorum-holds'],
  ['skipsLastEntry', '2.1', 'minority-does-not-matter', 'commits-what-quorum-holds'],
  ['forgetsLog', '3.1', 'restart-keeps-data', 'log-remembered'],
  ['neverResponds', '2.1', 'minority-does-not-matter', 'clients-answered'],
] as const)('%s at step %s: %s proves the rule %s', async (slip, step, check, rule) => {
  expect((await screenOf(step, check, slips[slip])).rows.get('rule')).toBe(describeRule(rule));
});

test.each([
  ['keepsVote', '1.2', 'one-vote'],
  ['misreportsLog', '2.2', 'late-append-deletes-nothing'],
  ['keepsConflicts', '2.2', 'commits-known-entries-only'],
  ['truncatesTooFew', '2.2', 'commits-known-entries-only'],
  ['truncatesTooFew', '2.2', 'late-acknowledgement-commits-nothing'],
  ['truncatesTooFew', '2.4', 'candidate-tells-its-log'],
] as const)('%s at step %s: %s names no rule and no other step', async (slip, step, check) => {
  const { rows } = await screenOf(step, check, slips[slip]);
  expect(['test', 'rule', 'taught in'].filter((label) => rows.has(label))).toEqual([]);
});

test.each([
  ['truncatesTooMany', '2.2', 'late-acknowledgement-commits-nothing', 'RequestVote term 21,'],
  ['ignoresHigherTerm', '1.3', 'refusals-tell-the-term', 'still waiting'],
] as const)('%s at step %s: %s leaves out the repetitions', async (slip, step, check, last) => {
  const { events } = await screenOf(step, check, slips[slip]);
  expect(
    events
      .slice(-2)
      .map(({ text }) => text)
      .join(),
  ).toContain(last);
  expect(parseFloat(events.at(-2)?.label ?? '')).toBeLessThan(3);
});

test.each([
  [
    'rejectsPendingWrites',
    '2.6',
    'replaced-write-not-acknowledged',
    /PUT x = four.*503.*x = four.*commit 6/s,
  ],
  ['keepsVote', '1.2', 'one-vote', /term 30, no vote.*RequestVote term \d{3,}.*no vote$/s],
  ['forgetsOwnEntries', '3.2', 'own-entries-survive-restart', /client +200.*commit 3.*loses power/s],
  ['matchesWholeLog', '2.5', 'earlier-terms-not-counted', /refused.*after 0 .*success.*commit 25/s],
  ['readsEarly', '2.5', 'no-read-before-own-entry', /x = two.*\[no-op\].*\(lost\).*"one"$/s],
  ['repeatsNoVote', '1.2', 'vote-given-again', /RequestVote.*vote granted.*RequestVote.*no vote$/s],
  [
    'stepsDownEarly',
    '4.2',
    'slow-majority-keeps-leader',
    /AppendEntries term 1,.*RequestVote term 2,[^\n]*$/s,
  ],
] as const)(
  '%s at step %s: %s shows the events that its headline is about',
  async (slip, step, check, proof) => {
    const { events } = await screenOf(step, check, slips[slip]);
    expect(events.flatMap(({ isKey, text }) => (isKey === true ? text : [])).join('\n')).toMatch(proof);
  },
);

test('a follower that keeps conflicting entries is marked where it accepted them', async () => {
  const { method } = await screenOf('2.2', 'commits-known-entries-only', slips.keepsConflicts, true);
  expect(method).toMatch(/^(onAppendEntries|store)$/);
});

test('the conflicting append is a key event, and no heartbeat of the node is', async () => {
  const { events } = await screenOf('2.2', 'commits-known-entries-only', slips.truncatesTooFew);
  const keys = events.filter(({ isKey }) => isKey === true).map(({ text }) => text);
  expect(keys).toContainEqual(expect.stringMatching(/^n3 → n1 .* conflicts with entry 1/));
  expect(keys).not.toContainEqual(expect.stringMatching(/^n1 → .* no entries/));
});
