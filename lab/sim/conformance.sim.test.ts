/**
 * Runs the conformance suite in virtual time. A correct node must pass every test case, and each mutant must
 * fail the test case that targets its bug.
 */
import { describe, expect, test } from '@jest/globals';
import type { Position } from '@raft-lab/node/core/entry.ts';
import { Raft } from '@raft-lab/node/core/raft.ts';
import type { RaftOptions } from '@raft-lab/node/core/state.ts';
import { rewriteOutgoing, withCore } from '@raft-lab/node/mutants/interceptors.ts';
import type { ChangeParts, Mutant } from '@raft-lab/node/mutants/mutant.ts';
import { Registers } from '@raft-lab/node/registers/registers.ts';
import { casesWithoutCrashPoints, selectCases } from '../conformance/cases/all-cases.ts';
import type { Harness } from '../conformance/harness/harness.ts';
import { heartbeatMs } from '../conformance/harness/settings.ts';
import { exitCodeOfCases, failedCases } from '../conformance/fixture/suite-result.ts';
import { labelOf } from '../stages/checks/reported-check.ts';
import { mutantNamed } from '../support/mutants.ts';
import { runCasesInVirtualTime } from './conformance.ts';
import { bugReports } from './testdata/bug-reports/bug-reports.ts';
import { flawsOfProof } from './testdata/proof-flaws.ts';
import { concludedCases, terminalOf } from '../conformance/testdata/concluded.ts';

test("a leader may wait the contract's 30 s for a new server", async () => {
  class Patient extends Raft {
    constructor(options: RaftOptions) {
      const catchUpTicks = (30_000 / heartbeatMs) * options.timing.heartbeatTicks;
      super({ ...options, timing: { ...options.timing, catchUpTicks } });
    }
  }
  const [result] = await runCasesInVirtualTime({
    seed: 1,
    mutant: { name: 'patient', parts: withCore(Patient) },
    cases: selectCases('stuck-change-is-given-up'),
  });
  expect(result && labelOf(result)).toBe('passed');
  expect(result?.ms).toBeGreaterThan(30_000);
});

test('a voter that rejects a log equal to its own fails', async () => {
  const mutant = {
    name: 'wants-longer-logs',
    does: 'refuses its vote to an equal log',
    source: 'Raft §5.4.1',
    rules: { isUpToDate: (candidate: Position, voter: Position) => candidate.index > voter.index },
  };
  const results = await runCasesInVirtualTime({
    seed: 1,
    mutant,
    cases: selectCases('equal-log-gets-vote'),
  });
  expect(failedCases(results).map(({ rule }) => rule)).toEqual(['votes-for-newer-logs']);
});

test('a correct node may accept one entry per append and report that in matchIndex', async () => {
  const takesOne = casesWithoutCrashPoints.map((testCase) => ({
    ...testCase,
    run(harness: Harness) {
      const send = harness.peers.call.bind(harness.peers);
      harness.peers.call = async (from, call, withinMs) => {
        if (call.type !== 'AppendEntries' || call.entries.length < 2) return send(from, call, withinMs);
        const result = await send(from, { ...call, entries: call.entries.slice(0, 1) }, withinMs);
        return result?.success === true ? { ...result, matchIndex: call.prevLogIndex + 1 } : result;
      };
      return testCase.run(harness);
    },
  }));
  const results = await runCasesInVirtualTime({ seed: 1, cases: takesOne });
  expect(results.filter((result) => labelOf(result) !== 'passed')).toEqual([]);
});

test('a correct node passes even if vote requests are delayed', async () => {
  const cases = selectCases('votes-for-newer-logs').map((testCase) => ({
    ...testCase,
    run(harness: Harness) {
      const call = harness.peers.call.bind(harness.peers);
      harness.peers.call = async (...args) => {
        // Simulate an overloaded machine: delay the vote request until the node has started elections of its
        // own.
        if (args[1].type === 'RequestVote') await harness.time.wait(2 * harness.settings.electionMs[1]);
        return call(...args);
      };
      return testCase.run(harness);
    },
  }));
  const results = await runCasesInVirtualTime({ seed: 1, cases });
  // The delay makes one test case inconclusive: that case works only if its vote request arrives before the
  // node starts another election.
  expect(results.filter((result) => labelOf(result) !== 'passed')).toMatchObject([
    { testCase: { name: 'candidate-gives-pre-votes' }, cause: 'no-evidence' },
  ]);
});

test('a node that commits to the end of its log gets only advice if, as leader, it never commits beyond what it sends', async () => {
  const runWith = async (parts: ChangeParts) => {
    const mutant = { ...mutantNamed('commits-beyond-what-it-knows'), parts };
    const cases = selectCases('commits-known-entries-only');
    const [result] = await runCasesInVirtualTime({ seed: 1, mutant, cases });
    return { outcome: result && labelOf(result) };
  };
  expect(await runWith(() => ({}))).toEqual({ outcome: 'failed' });
  const namesNoLaterCommits = rewriteOutgoing((outgoing) => {
    const { message } = outgoing;
    if (message.kind !== 'append') return outgoing;
    const end = message.previous.index + message.entries.length;
    return { ...outgoing, message: { ...message, commit: Math.min(message.commit, end) } };
  });
  expect(await runWith(namesNoLaterCommits)).toEqual({ outcome: 'advice' });
});

describe('a mutant fails with the rule that it violates', () => {
  test.each([
    ['compares-logs-by-length', 'newer-last-term-wins', 'votes-for-newer-logs'],
    ['votes-twice', 'one-vote', 'one-vote-a-term'],
    ['forgets-vote', 'vote-survives-restart', 'votes-remembered'],
    ['forgets-term', 'term-survives-restart', 'term-remembered'],
    ['never-rejects', 'appends-behind-lost-one-refused', 'agrees-before-appending'],
    ['reads-by-earlier-round', 'old-answers-end-with-leadership', 'reads-need-round'],
    ['elected-by-half', 'two-of-five-elect-nobody', 'elected-by-quorum'],
    ['obeys-old-leaders', 'old-leader-refused', 'earlier-terms-ignored'],
    ['always-truncates', 'late-append-deletes-nothing', 'truncates-conflicts-only'],
    ['early-ack', 'write-waits-for-majority', 'answered-when-committed'],
    ['commits-earlier-terms', 'earlier-terms-not-counted', 'commits-own-term'],
    ['votes-before-disk', 'vote-waits-for-disk', 'durable-before-said'],
    ['stale-reads', 'read-confirms-leadership', 'reads-need-round'],
    ['applies-twice', 'repeated-request-once', 'retries-once'],
    ['installs-old-snapshots', 'old-snapshot-changes-nothing', 'installs-news'],
    ['installs-old-snapshots', 'late-snapshot-changes-nothing', 'installs-news'],
    ['changes-too-early', 'change-needs-own-entry', 'changes-need-own-term'],
    ['hands-over-to-laggards', 'hands-over-whole-log', 'transfer-to-whole-log'],
  ])('%s by %s', async (mutant, caseName, rule) => {
    const results = await runCasesInVirtualTime({
      seed: 1,
      mutant: mutantNamed(mutant),
      cases: selectCases(caseName),
    });
    expect(failedCases(results).map((failed) => failed.rule)).toEqual([rule]);
    expect(exitCodeOfCases(results)).toBe(1);
    expect(results.flatMap(flawsOfProof)).toEqual([]);
    expect(terminalOf(concludedCases(results))).toContain(`raft-lab verify --only ${caseName}`);
    const transcript = failedCases(results)[0]?.evidence[0].transcript ?? [];
    expect(transcript.length).toBeGreaterThan(0);
    // The transcript ends with the violating message.
    if (mutant === 'commits-earlier-terms') expect(transcript.at(-1)?.says).toMatch(/commit [1-9]\d*$/);
  });
});

test.each([
  ['votes-twice', 'one-vote', 'n3'],
  ['forgets-vote', 'vote-survives-restart', 'n3'],
  ['forgets-vote-once-led', 'vote-remembered-under-its-leader', 'n3'],
  ['campaigns-without-saving', 'own-vote-survives-restart', 'n3'],
  ['votes-twice', 'candidate-votes-for-itself-only', 'n2'],
])('%s still fails %s if its first rejection comes from a later term', async (name, caseName, candidate) => {
  const cases = selectCases(caseName).map((testCase) => ({
    ...testCase,
    run(harness: Harness) {
      const call = harness.peers.call.bind(harness.peers);
      let isLate = true;
      harness.peers.call = (...args) => {
        const [from, { type, term }] = args;
        if (!isLate || type !== 'RequestVote' || from !== candidate) return call(...args);
        isLate = false;
        return Promise.resolve({ term: term + 1, voteGranted: false });
      };
      return testCase.run(harness);
    },
  }));
  const mutant = { ...(bugReports[name] ?? mutantNamed(name)), name };
  const results = await runCasesInVirtualTime({ seed: 1, mutant, cases });
  expect(results.map(labelOf)).toEqual(['failed']);
});

test.each<[string, string, string?]>([
  ['reads-with-the-saved-commit', 'read-index-covers-earlier-terms'],
  ['snapshots-with-old-members', 'snapshot-keeps-configuration'],
  ['installs-the-index-alone', 'snapshot-brings-state'],
  ['begins-with-an-uncommitted-configuration', 'restart-commits-no-configuration'],
  ['pre-votes-on-transfer', 'timeout-now-starts-election', 'advice'],
  ['forgets-vote-once-led', 'vote-remembered-under-its-leader'],
  ['campaigns-with-cut-entries', 'candidate-tells-its-log'],
  ['retries-with-new-entries-only', 'lost-entries-sent-again'],
  ['commits-by-append-acks-only', 'lost-acknowledgements-made-up-for'],
  ['takes-cut-entries-for-written', 'replaced-entry-waits-for-disk'],
  ['waits-for-snapshot-for-ever', 'lost-snapshot-sent-again'],
  ['sticks-to-first-snapshot', 'unfinished-snapshot-gives-way'],
  ['remembers-broken-off-transfer', 'works-after-broken-off-transfer'],
  ['remembers-refusals', 'refused-request-may-come-again'],
  ['commits-with-itself-as-no-voter', 'leaving-leader-does-not-count'],
  ['denies-itself-its-vote', 'own-vote-counts-for-old-voters'],
  ['ignores-learner-reads-as-only-voter', 'lone-voter-names-read-index'],
  ['yields-to-old-leaders', 'earlier-leader-does-not-depose'],
  ['ignores-responses-of-later-terms', 'follower-of-later-term-brought-back'],
  ['stays-candidate-alone', 'works-alone'],
  ['misses-absent-learners', 'absent-peers-brought-back'],
  ['repeats-refusals-as-successes', 'repeated-request-same-answer'],
  ['resets-timer-on-pre-vote', 'pre-votes-keep-nobody-quiet'],
  ['votes-as-if-a-snapshot-had-no-term', 'snapshot-counts-for-votes'],
  ['grants-pre-votes-to-any-log', 'pre-vote-for-newer-logs'],
  ['cuts-more-than-the-conflict', 'entries-before-conflict-stay'],
  ['cuts-its-log-at-a-snapshot', 'entries-behind-snapshot-stay'],
  ['sets-request-numbers-back', 'late-request-without-effect'],
  ['ignores-pre-votes-as-candidate', 'candidate-gives-pre-votes', 'advice'],
  ['keeps-its-vote-until-somebody-leads', 'one-vote'],
  ['gives-later-reads-the-index-of-the-first', 'read-index-covers-later-commits'],
  ['refuses-the-chosen-successor-as-follower', 'successor-gets-vote'],
  ['drops-deferred-retries', 'repeated-request-answered-by-next-leader'],
  ['writes-while-handing-over', 'writes-wait-for-successor'],
  ['refuses-its-successor', 'leader-votes-for-successor'],
  ['campaigns-without-saving', 'own-vote-survives-restart'],
  ['begins-alone', 'added-voter-counts-after-restart'],
  ['waits-for-a-write-to-replay', 'works-alone'],
  ['resumes-leadership', 'begins-as-follower'],
  ['leads-until-next-write', 'deposed-leader-appends-nothing'],
  ['returns-to-old-leaders', 'candidate-ignores-earlier-leader'],
  ['takes-the-term-of-a-snapshot', 'snapshot-leaves-the-term'],
  ['keeps-a-replaced-configuration', 'snapshot-replaces-configuration'],
  ['learns-no-term-from-refused-pre-votes', 'refusals-tell-the-term'],
  ['dies-of-a-resumed-snapshot', 'snapshot-begins-anew-after-restart'],
  ['refuses-snapshots-that-demote-it', 'snapshot-makes-a-learner'],
  ['takes-an-old-configuration-for-its-removal', 'waits-to-be-added'],
  ['shares-an-open-round-while-handing-over', 'old-answers-end-with-leadership'],
  ['jams-its-pipeline-at-a-rejection', 'row-of-refusals-led-back'],
  ['stays-candidate-in-a-snapshot', 'slow-snapshot-goes-on'],
])('the bug report %s is caught by %s', async (name, caseName, expected = 'failed') => {
  const mutant = { ...bugReports[name], name };
  const results = await runCasesInVirtualTime({ seed: 1, mutant, cases: selectCases(caseName) });
  expect(results.map(labelOf)).toEqual([expected]);
  expect(results.flatMap(flawsOfProof)).toEqual([]);
});

describe('after a restart the registers are compared with the committed log', () => {
  const violatedRules = async (parts: NonNullable<Mutant['parts']>, caseName: string) => {
    const mutant = { name: 'begins-faulty', parts };
    const results = await runCasesInVirtualTime({ seed: 1, mutant, cases: selectCases(caseName) });
    return failedCases(results).map(({ rule }) => rule);
  };

  test('for a node that reads its log files in alphabetical order', async () => {
    class SortsByName extends Raft {
      constructor(options: RaftOptions) {
        const { entries } = options.recovered;
        const sorted = entries.toSorted((a, b) => `${a.index}`.localeCompare(`${b.index}`));
        const misread = entries.map((entry, at) => ({
          ...entry,
          payload: sorted[at]?.payload ?? entry.payload,
        }));
        super({ ...options, recovered: { ...options.recovered, entries: misread } });
      }
    }
    expect(await violatedRules(withCore(SortsByName), 'long-log-survives-restart')).toHaveLength(1);
  });

  test('in a test case that is about something else', async () => {
    let starts = 0;
    const parts = () => ({
      createRegisters() {
        const registers = new Registers();
        starts += 1;
        if (starts > 2) registers.read = () => null;
        return registers;
      },
    });
    expect(await violatedRules(parts, 'log-survives-restart')).toEqual(['applied-in-order']);
  });
});

test('test cases are selected by section, rule and name', () => {
  expect(selectCases('5.4').length).toBeGreaterThan(selectCases('5.4.2').length);
  expect(selectCases('6').filter(({ source }) => !source.includes('Raft §6'))).toEqual([]);
  expect(selectCases('one-vote').map(({ rule }) => rule)).toEqual(['one-vote-a-term']);
  expect(selectCases('reads-need-round').length).toBeGreaterThan(1);
  expect(() => selectCases('5.44')).toThrow(
    expect.objectContaining({ code: 'usage', message: expect.stringContaining('"5.44"') }),
  );
  expect(() => selectCases('leader-defnded')).toThrow(/^(?!.*one-vote).*leader-defended/);
});
