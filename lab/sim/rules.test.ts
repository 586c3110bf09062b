/** The questions themselves, in virtual time: a right node keeps every rule, and a wrong one breaks its own. */
import { describe, expect, test } from '@jest/globals';
import type { Position } from '@raft-lab/node/core/entry.ts';
import { Raft } from '@raft-lab/node/core/raft.ts';
import type { RaftOptions } from '@raft-lab/node/core/state.ts';
import type { Mutant } from '@raft-lab/node/mutants/mutant.ts';
import { withCore } from '@raft-lab/node/mutants/wrong-core.ts';
import { Registers } from '@raft-lab/node/registers/registers.ts';
import type { ChangeParts } from '@raft-lab/node/mutants/mutant.ts';
import { says } from '@raft-lab/node/mutants/wrong-core.ts';
import { mutantNamed } from '../support/mutants.ts';
import { failedCases, exitCodeOf } from '../conformance/runner/suite-result.ts';
import { RuleBreach } from '../conformance/harness/outcome.ts';
import type { TestCase } from '../conformance/harness/test-case.ts';
import { selectCases, questions } from '../conformance/cases/all-cases.ts';
import { renderSuiteResult } from '../conformance/report/render-results.ts';
import type { Harness } from '../conformance/harness/harness.ts';
import { runCasesInVirtualTime } from './rules.ts';
import { bugReports } from './testdata/bug-reports/bug-reports.ts';

test('the reference node keeps every rule, and every question can be set up', async () => {
  const answers = await runCasesInVirtualTime({ seed: 1 });
  expect(answers.filter(({ outcome }) => outcome !== 'kept')).toEqual([]);
  expect(answers).toHaveLength(questions.length);
  expect(exitCodeOf(answers)).toBe(0);
});

test('a voter that wants a longer log than its own refuses a vote that it owes', async () => {
  const mutant = {
    ...{ name: 'wants-longer-logs', does: 'refuses its vote to an equal log', source: 'Raft §5.4.1' },
    rules: { isUpToDate: (candidate: Position, voter: Position) => candidate.index > voter.index },
  };
  const answers = await runCasesInVirtualTime({
    seed: 1,
    mutant,
    questions: selectCases('equal-log-gets-vote'),
  });
  expect(failedCases(answers).map(({ rule }) => rule)).toEqual(['votes-for-newer-logs']);
});

test('a right node may take one entry of an append at a time, and say so', async () => {
  const takesOne = questions.map((question) => ({
    ...question,
    ask(scene: Harness) {
      const send = scene.peers.call.bind(scene.peers);
      scene.peers.call = async (from, call, withinMs) => {
        if (call.type !== 'AppendEntries' || call.entries.length < 2) return send(from, call, withinMs);
        const answer = await send(from, { ...call, entries: call.entries.slice(0, 1) }, withinMs);
        return answer?.success === true ? { ...answer, matchIndex: call.prevLogIndex + 1 } : answer;
      };
      return question.ask(scene);
    },
  }));
  const answers = await runCasesInVirtualTime({ seed: 1, questions: takesOne });
  expect(answers.filter(({ outcome }) => outcome !== 'kept')).toEqual([]);
});

test('a right node gives its vote also if the request comes late', async () => {
  const questions = selectCases('votes-for-newer-logs').map((question) => ({
    ...question,
    ask(scene: Harness) {
      const call = scene.peers.call.bind(scene.peers);
      scene.peers.call = async (...asked) => {
        // On a busy machine the node calls elections of its own meanwhile.
        if (asked[1].type === 'RequestVote') await scene.time.wait(2 * scene.settings.electionMs[1]);
        return call(...asked);
      };
      return question.ask(scene);
    },
  }));
  const answers = await runCasesInVirtualTime({ seed: 1, questions });
  // This one has to reach the node within one election.
  expect(answers.filter(({ outcome }) => outcome !== 'kept')).toMatchObject([
    { question: { name: 'candidate-gives-pre-votes' }, skipCause: 'no-evidence' },
  ]);
});

test.each([
  ['it keeps the rule when it is asked alone', ['late', 'kept'], 'kept'],
  ['it breaks the rule alone, too', ['late', 'broken', 'broken'], 'broken'],
  ['the lab never keeps up', ['late', 'late', 'late', 'late', 'late', 'late'], 'not-set-up'],
])('a rule that seems broken while the lab stands still is asked again: %s', async (_, tries, outcome) => {
  let standstills = 0;
  const asked = selectCases('one-vote').map((question) => ({
    ...question,
    ask() {
      const next = tries.shift();
      if (next === 'late') standstills += 1;
      return next === 'kept'
        ? Promise.resolve()
        : Promise.reject(new RuleBreach('one vote', 'n1 votes twice'));
    },
  }));
  const options = { seed: 1, questions: asked, atATime: 2, standstills: () => standstills };
  expect((await runCasesInVirtualTime(options)).map((answer) => answer.outcome)).toEqual([outcome]);
  expect(tries).toEqual([]);
});

test('a node that commits to the end of its log is given a hint if its appends name no later commits', async () => {
  const asked = async (parts: ChangeParts) => {
    const mutant = { ...mutantNamed('commits-beyond-what-it-knows'), parts };
    const questions = selectCases('commits-known-entries-only');
    const [answer] = await runCasesInVirtualTime({ seed: 1, mutant, questions });
    return { outcome: answer?.outcome, isAdvice: answer?.question.isAdvice };
  };
  expect(await asked(() => ({}))).toEqual({ outcome: 'broken' });
  const namesNoLaterCommits = says((outgoing) => {
    const { message } = outgoing;
    if (message.kind !== 'append') return outgoing;
    const end = message.previous.index + message.entries.length;
    return { ...outgoing, message: { ...message, commit: Math.min(message.commit, end) } };
  });
  expect(await asked(namesNoLaterCommits)).toEqual({ outcome: 'broken', isAdvice: true });
});

describe('a wrong node is told the rule that it breaks', () => {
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
  ])('%s by %s', async (mutant, question, rule) => {
    const answers = await runCasesInVirtualTime({
      seed: 1,
      mutant: mutantNamed(mutant),
      questions: selectCases(question),
    });
    expect(failedCases(answers).map((broken) => broken.rule)).toEqual([rule]);
    expect(exitCodeOf(answers)).toBe(1);
    const told = renderSuiteResult(answers, 'raft-lab rules');
    expect(told).toContain(`raft-lab rules --only ${question}`);
    expect(told).toMatch(/expected .+\n +seen .+\n +.* → /s);
    // Nothing follows the message that decides it.
    if (mutant === 'commits-earlier-terms') expect(told).toMatch(/commit [1-9]\d*\n +again/);
  });
});

test.each([
  ['votes-twice', 'one-vote', 'n3'],
  ['forgets-vote', 'vote-survives-restart', 'n3'],
  ['forgets-vote-once-led', 'vote-remembered-under-its-leader', 'n3'],
  ['campaigns-without-saving', 'own-vote-survives-restart', 'n3'],
  ['votes-twice', 'candidate-votes-for-itself-only', 'n2'],
])('the refusal of %s in a later term does not count in %s', async (name, asked, candidate) => {
  const questions = selectCases(asked).map((question) => ({
    ...question,
    ask(scene: Harness) {
      const call = scene.peers.call.bind(scene.peers);
      let isLate = true;
      scene.peers.call = (...said) => {
        const [from, { type, term }] = said;
        if (!isLate || type !== 'RequestVote' || from !== candidate) return call(...said);
        isLate = false;
        return Promise.resolve({ term: term + 1, voteGranted: false });
      };
      return question.ask(scene);
    },
  }));
  const mutant = { ...(bugReports[name] ?? mutantNamed(name)), name };
  const answers = await runCasesInVirtualTime({ seed: 1, mutant, questions });
  expect(answers.map(({ outcome }) => outcome)).toEqual(['broken']);
});

/** The questions for a node that takes far longer than the lab expects. */
function hurried(names: readonly string[]): readonly TestCase[] {
  return names.flatMap(selectCases).map((question) => ({
    ...question,
    ask(scene: Harness) {
      const [wait, within] = [scene.time.wait.bind(scene.time), scene.time.within.bind(scene.time)];
      const short = (ms: number): number => (ms < 1_000 ? ms / 1_000 : ms);
      scene.time.wait = (ms) => wait(short(ms));
      scene.time.within = (promise, ms) => within(promise, short(ms));
      return question.ask(scene);
    },
  }));
}

test.each([
  ['early-ack', 'write-waits-for-majority'],
  ['stale-reads', 'read-confirms-leadership'],
  ['votes-before-disk', 'vote-waits-for-disk'],
  ['commits-earlier-terms', 'earlier-terms-not-counted'],
])('%s is found by %s also if the node is slower than the lab expects', async (name, asked) => {
  const answers = await runCasesInVirtualTime({
    seed: 1,
    mutant: mutantNamed(name),
    questions: hurried([asked]),
  });
  expect(answers.map(({ outcome }) => outcome)).toEqual(['broken']);
});

test('a node that names read indexes slowly is asked for them all the same', async () => {
  const names = questions.map(({ name }) => name).filter((name) => name.includes('read-index'));
  const answers = await runCasesInVirtualTime({ seed: 1, questions: hurried(names) });
  expect(answers.filter(({ outcome }) => outcome !== 'kept')).toEqual([]);
});

test.each([
  ['answers-reads-with-the-saved-commit', 'read-index-covers-earlier-terms'],
  ['snapshots-with-old-members', 'snapshot-keeps-configuration'],
  ['installs-the-index-alone', 'snapshot-brings-state'],
  ['begins-with-an-uncommitted-configuration', 'restart-commits-no-configuration'],
  ['asks-before-taking-over', 'timeout-now-starts-election'],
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
  ['answers-no-learners-as-only-voter', 'lone-voter-names-read-index'],
  ['yields-to-old-leaders', 'earlier-leader-does-not-depose'],
  ['ignores-answers-of-later-terms', 'follower-of-later-term-brought-back'],
  ['stays-candidate-alone', 'works-alone'],
  ['misses-absent-learners', 'absent-peers-brought-back'],
  ['repeats-refusals-as-successes', 'repeated-request-same-answer'],
  ['waits-anew-after-a-pre-vote', 'pre-votes-keep-nobody-quiet'],
  ['votes-as-if-a-snapshot-had-no-term', 'snapshot-counts-for-votes'],
  ['grants-pre-votes-to-any-log', 'pre-vote-for-newer-logs'],
  ['cuts-more-than-the-conflict', 'entries-before-conflict-stay'],
  ['cuts-its-log-at-a-snapshot', 'entries-behind-snapshot-stay'],
  ['sets-request-numbers-back', 'late-request-without-effect'],
  ['ignores-pre-votes-as-candidate', 'candidate-gives-pre-votes'],
  ['keeps-its-vote-until-somebody-leads', 'one-vote'],
  ['gives-later-reads-the-index-of-the-first', 'read-index-covers-later-commits'],
  ['refuses-the-chosen-successor-as-follower', 'successor-gets-vote'],
  ['never-answers-requests-put-aside', 'repeated-request-answered-by-next-leader'],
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
])('of a bug report, %s is found by %s', async (name, question) => {
  const mutant = { ...bugReports[name], name };
  const answers = await runCasesInVirtualTime({ seed: 1, mutant, questions: selectCases(question) });
  expect(answers.map(({ outcome }) => outcome)).toEqual(['broken']);
});

describe('after a restart the registers are compared with the committed log', () => {
  const brokenBy = async (parts: NonNullable<Mutant['parts']>, question: string) => {
    const mutant = { name: 'begins-wrong', parts };
    const answers = await runCasesInVirtualTime({ seed: 1, mutant, questions: selectCases(question) });
    return failedCases(answers).map(({ rule, seen }) => [rule, seen]);
  };

  test('of a node that reads its log in the order of file names', async () => {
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
    expect(await brokenBy(withCore(SortsByName), 'long-log-survives-restart')).toHaveLength(1);
  });

  test('whatever the question is about', async () => {
    let starts = 0;
    const parts = () => ({
      createRegisters() {
        const registers = new Registers();
        starts += 1;
        if (starts > 2) registers.read = () => null;
        return registers;
      },
    });
    expect(await brokenBy(parts, 'log-survives-restart')).toEqual([
      ['applied-in-order', 'n1 answers 200, null'],
    ]);
  });
});

test('questions are chosen by section, rule and name', () => {
  expect(selectCases('5.4').length).toBeGreaterThan(selectCases('5.4.2').length);
  expect(selectCases('6').filter(({ source }) => !source.includes('Raft §6'))).toEqual([]);
  expect(selectCases('one-vote').map(({ rule }) => rule)).toEqual(['one-vote-a-term']);
  expect(selectCases('reads-need-round').length).toBeGreaterThan(1);
  expect(() => selectCases('5.44')).toThrow('no question and no section is called "5.44"');
});
