/**
 * A failure needs a witness. These tests run test cases against correct nodes whose rejections, silences and
 * timeouts look like bugs, and against faulty nodes that look like those correct ones.
 */
import { describe, expect, test } from '@jest/globals';
import { allCases } from '../../conformance/cases/all-cases.ts';
import { ignoreTestEnd } from '../../conformance/harness/outcome.ts';
import type { CaseResult } from '../../conformance/fixture/case-result.ts';
import { CaseFixture } from '../../conformance/fixture/case-fixture.ts';
import { stepsCase } from '../../conformance/steps/steps-case.ts';
import type { Receivers, ReproducerStep } from '../../conformance/steps/steps.ts';
import { stallMsMax } from '../../formats/plan/plan.ts';
import { labelOf } from '../../stages/checks/reported-check.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { withVariants } from '../reference/changed-node.ts';
import { runCasesInVirtualTime, simulatedSingleNode } from '../conformance.ts';
import { courseBugs, forgettingOwnVote, confusesCommands } from '../testdata/course-bugs.ts';

type Node = Partial<ReturnType<typeof withVariants>>;

function run(node: Node, ...names: readonly string[]): Promise<readonly CaseResult[]> {
  const cases = allCases.filter(({ name }) => names.includes(name));
  expect(cases).toHaveLength(names.length);
  return runCasesInVirtualTime({ seed: 1, mutant: { name: 'changed', ...node }, cases });
}

/** Returns the violated rule of each failure, and the outcome of every other test case, by name. */
async function verdicts(node: Node, ...names: readonly string[]): Promise<Record<string, string>> {
  const verdictOf = (result: CaseResult): string =>
    result.outcome === 'failed' ? result.rule : labelOf(result);
  const results = await run(node, ...names);
  return Object.fromEntries(results.map((result) => [result.testCase.name, verdictOf(result)]));
}

const all = (verdict: string, names: readonly string[]) =>
  Object.fromEntries(names.map((name) => [name, verdict]));

test.each([
  [['heartbeats-never-succeed'], 'passed', ['log-survives-restart', 'late-append-deletes-nothing']],
  [['refuses-below-commit'], 'passed', ['works-after-restart', 'works-after-it-was-learner']],
  [['refuses-below-commit', 'heartbeats-never-succeed'], 'passed', ['cut-short-write-harms-nothing']],
  [['ignores-older-terms', 'refuses-votes-silently'], 'passed', ['one-vote']],
  [['ignores-older-terms'], 'skipped', ['slow-snapshot-goes-on']],
  [['heartbeats-without-position', 'commits-to-own-last-entry'], 'advice', ['commits-known-entries-only']],
  [['drops-duplicate-commands'], 'passed', ['long-log-survives-restart', 'entry-right-behind-snapshot']],
  [['installs-redundant-snapshots'], 'passed', ['entries-behind-snapshot-stay']],
  [['keeps-trailing-entries'], 'skipped', ['snapshot-brings-state', 'lost-snapshot-sent-again']],
  [['long-timeouts', 'lease-reads'], 'passed', ['sleeper-reads-nothing-old']],
  [['no-op-after-commit', 'replicates-on-heartbeat'], 'passed', ['writes-wait-for-successor']],
])('a correct node with the variants %j: %s', async (variants, verdict, names) => {
  expect(await verdicts(withVariants(variants), ...names)).toEqual(all(verdict, names));
});

test.each([
  ['keeps-other-history', 'other-history-discarded', 'installs-news'],
  ['keeps-match-until-response', 'followers-learned-anew', 'committed-on-quorum'],
  ['acknowledges-its-end-for-entries', 'acknowledges-what-came', 'acknowledges-the-leaders'],
  ['recognizes-commands-by-node', 'replaced-write-not-acknowledged', 'answered-when-committed'],
] as const)('the bug %s fails %s', async (bug, name, rule) => {
  expect(await verdicts(courseBugs[bug], name)).toEqual({ [name]: rule });
});

test('no fake peer leads in term 0, even if the node ignores a vote request of term 1', async () => {
  const node = withVariants(['refuses-votes-silently', 'term-zero-is-local']);
  const [result] = await run(node, 'candidate-votes-for-itself-only');
  expect(result && labelOf(result)).toBe('passed');
  expect(
    result?.evidence[0].transcript.filter(({ says }) => says.startsWith('AppendEntries term 0')),
  ).toEqual([]);
});

test('a node is not blamed for taking a replayed command for its own', async () => {
  const parts = confusesCommands((applied, own) => applied.incarnation !== own.incarnation);
  const names = ['replaced-write-not-acknowledged', 'works-after-lost-leadership'];
  expect(await verdicts({ parts }, ...names)).toEqual(all('passed', names));
});

test('a follower that truncates at every append fails that rule, and no rule about restarts', async () => {
  const restarts = ['log-survives-restart', 'own-entries-survive-restart'];
  expect(
    await verdicts(courseBugs['cuts-at-every-append'], 'late-append-deletes-nothing', ...restarts),
  ).toEqual({
    ...all('passed', restarts),
    'late-append-deletes-nothing': 'truncates-conflicts-only',
  });
});

describe('a node with its own election timeouts', () => {
  const name = 'own-vote-remembered-under-a-leader';
  const correct = withVariants(['fixed-timeouts', 'no-pre-vote']);

  test('passes if it is correct', async () => {
    expect(await verdicts(correct, name)).toEqual({ [name]: 'passed' });
  });

  test('fails if it votes twice', async () => {
    const faulty = { ...correct, parts: forgettingOwnVote(correct.parts) };
    expect(await verdicts(faulty, name)).toEqual({ [name]: 'one-vote-a-term' });
  });

  test('learns from an inconclusive result which range the test case asks for', async () => {
    const cases = allCases.slice(0, 1).map((testCase): typeof testCase => ({
      ...testCase,
      run: ({ time }) => time.until('nothing', () => undefined, { withinMs: 1 }),
    }));
    const seenBy = async (mutant?: typeof correct) => {
      const [result] = await runCasesInVirtualTime({ seed: 1, mutant, cases });
      return result?.outcome === 'inconclusive' && result.seen.includes('RAFT_ELECTION_MS');
    };
    expect([await seenBy(correct), await seenBy()]).toEqual([true, false]);
  });
});

test('a node with long timeouts is not blamed for what it sends after a disk stall has ended by itself', async () => {
  const timeoutMs = 2_000;
  const cases = allCases
    .filter(({ name }) => ['own-vote-waits-for-disk', 'replaced-entry-waits-for-disk'].includes(name))
    .map((testCase): typeof testCase => ({
      ...testCase,
      cluster: { ...testCase.cluster, electionMs: [timeoutMs / 2, timeoutMs] },
      run(harness) {
        const { cluster, client, time } = harness;
        const stallDisk = cluster.stallDisk.bind(cluster);
        const operate = client.operate.bind(client);
        // As on a real disk, the stall ends by itself. As in course code, it also delays /status.
        cluster.stallDisk = (node) => {
          const stall = time.wait(stallMsMax).then(() => cluster.resumeDisk(node));
          stall.catch(ignoreTestEnd);
          client.operate = (...args) => time.wait(timeoutMs).then(() => operate(...args));
          return stallDisk(node);
        };
        return testCase.run(harness);
      },
    }));
  const results = await runCasesInVirtualTime({ seed: 1, mutant: withVariants(['no-pre-vote']), cases });
  expect(results.map(labelOf)).toEqual(['passed', 'passed']);
});

describe('in a scenario', () => {
  const append = (peers: Receivers): ReproducerStep => ({ do: 'append', writes: 2, peers });
  const outcomeOf = async (node: Node, steps: readonly ReproducerStep[]): Promise<string> => {
    const open = simulatedSingleNode({ seed: 1, mutant: { name: 'changed', ...node } });
    await using fixture = new CaseFixture({ open });
    return labelOf(await fixture.run(stepsCase({ voters: 5, snapshotEntries: 8, steps })));
  };

  test('a new leader catches up a follower that rejects most requests', async () => {
    const node = withVariants(['refuses-below-commit', 'heartbeats-never-succeed']);
    const steps: ReproducerStep[] = [
      { do: 'echo' },
      append('all'),
      append('all'),
      { do: 'lead', peer: 'n3' },
    ];
    expect(await outcomeOf(node, steps)).toBe('passed');
  });

  test('a follower may commit to the end of its log only if its own leader makes that safe', async () => {
    const steps: ReproducerStep[] = [
      append('none'),
      { do: 'connect', to: [] },
      { do: 'lead', peer: 'n3' },
      append('most'),
      { do: 'connect', to: ['n3'] },
      { do: 'read', key: 'x' },
    ];
    expect(await outcomeOf(withVariants(['commits-to-own-last-entry']), steps)).toBe('passed');
    expect(await outcomeOf(mutantNamed('commits-beyond-what-it-knows'), steps)).toBe('failed');
  });
});
