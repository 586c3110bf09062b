import { expect, test } from '@jest/globals';
import { join } from 'node:path';
import { randomText, seededRandom } from '@raft-lab/workloads';
import type { Evidence } from '../../check/evidence.ts';
import { evidenceMax, violation } from '../../check/finding.ts';
import { resultOf } from '../../check/testdata/results.ts';
import type { LinkRule } from '../../formats/history/history.ts';
import { contractGuarantees } from '../../formats/history/guarantees.ts';
import type { Fault } from '../../formats/plan/plan.ts';
import { expectGolden } from '../../support/testing/golden.ts';
import { response, stall, type StepText } from './step-text.ts';
import { stacksMark } from '../../formats/history/stacks.ts';
import { requiredProperty } from '../../check/property.ts';
import { lateRepair, lostWrite, noLeader, type Impact } from '../../check/rules/impacts.ts';
import { cutBetween, RunBuilder } from '../../check/testdata/run-builder.ts';
import { judge, type Judgement } from '../../check/verdict.ts';
import { storyText } from './story-lines.ts';
import { buildStory, failureToExplain } from './build-story.ts';
import { crashText } from './fault-text.ts';
import { faultsIn } from './faults.ts';
import { propertyHeadline } from './harm.ts';
import { scenarioPlan } from '../../formats/plan/scenario/scenario-file.ts';
import { shrunkHeader } from '../../formats/plan/scenario/shrunk.ts';

const cut = { kind: 'partition', shape: 'isolate', target: 'leader', cut: 'black-hole' } as const;

/** A run with many writes, in which n2 replaces n1 as leader. */
const busy = new RunBuilder()
  .allUp(1)
  .phase(2, 'faults')
  .status(10, 'n1', { role: 'leader', term: 1 })
  .step(300, 900, 'cut-1', cut, { nodes: ['n1'], rules: cutBetween(['n1'], ['n2', 'n3']) })
  .status(500, 'n2', { role: 'leader', term: 2 });
for (let ms = 20; ms < 1_000; ms += 20) busy.write(`v${ms}`, { process: ms, from: ms, to: ms + 10 });
const passed = judge(busy.phase(1_100, 'stop').build());

function failedWith(name: string, evidence: Evidence): Judgement {
  const property = resultOf(name, 'fail', 'safety', [evidence]);
  return { ...passed, verdict: 'fail', exitCode: 1, properties: [property], cause: undefined };
}

test('a run that did not fail has no story', () => {
  expect(buildStory({ ...passed, verdict: 'pass' })).toBeUndefined();
});

test.each([
  ['recovers', 'liveness', 'membership'],
  ['available', 'liveness', 'workload'],
  ['alive', 'safety', 'status-promises'],
  ['budget', 'safety', 'workload'],
] as const)('a failure of %s does not hide wrong data', (lesser, concern, worse) => {
  const properties = [
    resultOf(lesser, 'fail', concern, [{ summary: 'Earlier.', events: [1] }]),
    resultOf(worse, 'fail', 'safety', [{ summary: 'Later.', events: [2] }]),
  ];
  expect(failureToExplain(properties)?.name).toBe(worse);
});

test('of the violations of one property, the worst is explained, however many precede it', () => {
  const ofImpact = (impact: Impact) => violation({ summary: impact.severity, events: [], impact });
  const lesser = Array.from({ length: evidenceMax }, () => ofImpact(noLeader));
  const check = requiredProperty('messages', 'safety', () => [
    ofImpact(lateRepair),
    ...lesser,
    ofImpact(lostWrite),
  ]);
  expect(failureToExplain([check(passed.facts)])?.evidence[0]?.summary).toBe('data');
});

test('a story has every operation of its evidence, in chronological order', () => {
  const events = passed.facts.operations.map(({ invoke }) => invoke.index);
  const steps = buildStory(failedWith('linearizable', { summary: 'All of them.', events }))?.steps ?? [];
  expect(steps.filter(({ isEvidence, isKey }) => isEvidence && isKey)).toHaveLength(events.length);
  expect(steps.map(({ atNs }) => atNs)).toEqual(steps.map(({ atNs }) => atNs).toSorted((a, b) => a - b));
});

test('an isolated leader is still shown as leader, because it has not seen the new term', () => {
  const events = passed.facts.operations.slice(-1).map(({ invoke }) => invoke.index);
  const last = buildStory(failedWith('linearizable', { summary: 'The last one.', events }))?.steps.at(-1);
  const leaders = last?.moment.nodes
    .filter(({ role }) => role === 'leader')
    .map(({ id, term }) => `${id} ${term}`);
  expect(leaders).toEqual(['n1 1', 'n2 2']);
});

test("a partition does not list a store's removed nodes", () => {
  const facts = new RunBuilder()
    .allUp(1)
    .phase(2, 'faults')
    .change(10, 20, { from: ['n1', 'n2', 'n3'], to: ['n1', 'n2'] })
    .step(300, 900, 'cut-1', cut, { nodes: ['n1'], rules: cutBetween(['n1'], ['n2', 'n3']) })
    .build();
  const textOf = (each: typeof facts) => faultsIn(each, []).at(-1)?.begins.en;
  expect(textOf(facts)).toContain('n3');
  expect(textOf({ ...facts, guarantees: { ...contractGuarantees, runsAsNonMember: false } })).not.toContain(
    'n3',
  );
});

test('evidence without history lines still produces a step', () => {
  const story = buildStory(failedWith('membership', { summary: 'Two changes at once.', events: [] }));
  expect(story?.steps.at(-1)).toMatchObject({
    mark: 'symptom',
    sentence: propertyHeadline('membership', undefined),
  });
});

test('a step includes the output of its node, which only the report shows', () => {
  const { invoke } = passed.facts.operations.at(-1) ?? {};
  const failed = failedWith('linearizable', { summary: 'The last one.', events: [invoke?.index ?? 0] });
  const logs = new Map([
    ['n1', '    0.980 s  2026/01/02 10:11:12 [0] takes v980\n    5.000 s  later\n'],
    ['n2', '    0.500 s  elected\n'],
  ]);
  const story = buildStory({ ...failed, facts: { ...failed.facts, logs } });
  expect(story?.steps.at(-1)?.printed).toEqual({ node: 'n1', lines: ['[0] takes v980'] });
  expect(story?.steps.map(({ printed }) => printed)).toContainEqual({ node: 'n2', lines: ['elected'] });
  expect(story && storyText(story).join('\n')).not.toContain('takes v980');
});

test('a stalled node gets a step with the source lines at which it is blocked', () => {
  const goroutine =
    'goroutine 7 gp=0x1 m=nil [chan send]:\nraft.apply()\n\t/home/user/raft/raft.go:147 +0x1\n';
  const log = `${stacksMark}\n${goroutine}`.replaceAll(/^/gm, '    1.100 s  ');
  const failed = failedWith('recovers', { summary: 'No write was accepted.', events: [] });
  const properties = failed.properties.map((property) => ({ ...property, concern: 'liveness' as const }));
  const story = buildStory({
    ...failed,
    properties,
    facts: { ...failed.facts, logs: new Map([['n2', log]]) },
  });
  const step = story?.steps.find(({ printed }) => printed !== undefined);
  expect(step).toMatchObject({
    atNs: 5e8,
    sentence: stall('n2').sentence,
    printed: { node: 'n2', lines: ['1 goroutine [chan send] raft/raft.go:147'], isEvidence: true },
  });
});

test('the proof of a stall has the last fault, even if writes succeeded after it', () => {
  const failed = failedWith('converges', { summary: 'The terms differed.', events: [] });
  const properties = failed.properties.map((property) => ({ ...property, concern: 'liveness' as const }));
  const faults = buildStory({ ...failed, properties })?.steps.filter(({ isFault }) => isFault === true);
  expect(faults).toMatchObject([{ atNs: 3e8, isKey: true }]);
});

const target = 'n1';

test('a failed compare-and-set shows a value only if the node reported one', () => {
  const { operations } = new RunBuilder()
    .cas('old', 'new', false, { process: 0, from: 1, to: 2 })
    .cas('old', 'new', false, { process: 0, from: 3, to: 4, value: 'other' })
    .build();
  const [withoutValue, withValue] = operations.map((operation) => JSON.stringify(response(operation)));
  expect(withoutValue).not.toContain('∅');
  expect(withValue).toContain('other');
});

test.each([
  ['liveness', 'recovers'],
  ['safety', 'status-promises'],
] as const)('a %s failure of the statuses and no recovery are explained as %s', (concern, expected) => {
  const failed = failedWith('recovers', { summary: 'No write was accepted.', events: [] });
  const statuses = failed.properties.map((property) => ({ ...property, name: 'status-promises', concern }));
  const story = buildStory({ ...failed, properties: [...statuses, ...failed.properties] });
  expect(story?.headline).toEqual(propertyHeadline(expected, undefined));
});

const started = (): RunBuilder => new RunBuilder().allUp(1).phase(2, 'faults');
const storyOf = (run: RunBuilder) => buildStory(judge(run.phase(30_000, 'stop').build()));
const sentencesOf = (steps: readonly StepText[] = []): string[] => steps.map(({ sentence }) => sentence.en);

/** Brings the nodes down at `ms`, as a kill, a power cut or the end of a disk failure does. */
function crashed(run: RunBuilder, ms: number, fault: Fault, nodes: readonly string[]): RunBuilder {
  const step = `at ${ms}`;
  run.stage(ms - 20, step, 'begins', fault, { nodes });
  run.stage(fault.kind === 'failing-disk' ? ms - 10 : ms + 10, step, 'in-force', fault, { nodes });
  for (const node of nodes) run.life(ms, node, 'down', 1);
  return run.stage(ms + 20, step, 'ends', fault, { nodes }).stage(ms + 200, step, 'over', fault, { nodes });
}

/** n2 is elected after a kill of n1, from which n1 recovers. */
function afterHarmlessKill(): RunBuilder {
  return crashed(started().status(10, 'n1', { role: 'leader' }), 100, { kind: 'kill', target }, ['n1'])
    .life(200, 'n1', 'up', 2)
    .status(400, 'n2', { role: 'leader', term: 2 });
}

const exit = { f: 'exit', node: 'n3', value: { code: 1, signal: null, output: '' } };

test('a cluster that does not recover shows the power cut after which it served nothing', () => {
  const nodes = ['n2', 'n3'];
  const run = afterHarmlessKill().write('one', { process: 0, from: 500, to: 510 });
  crashed(run, 1_000, { kind: 'power-cut', target }, nodes);
  const failed = failedWith('recovers', { summary: 'No write was accepted.', events: [] });
  const properties = failed.properties.map((property) => ({ ...property, concern: 'liveness' as const }));
  const story = buildStory({ ...failed, properties, facts: run.phase(9_000, 'stop').build() });
  expect(sentencesOf(story?.steps.filter(({ isFault }) => isFault))).toEqual([
    `${crashText('power-cut', nodes).en}.`,
  ]);
});

/** n3 serves a stale read. Its evidence lasts from 2 s to 3 s. */
const staleRead = (): RunBuilder =>
  started()
    .write('old', { process: 0, from: 2_000, to: 2_010 })
    .write('new', { process: 0, from: 2_500, to: 2_510 })
    .read('old', { process: 1, from: 2_990, to: 3_000, node: 'n3' });

const isolated = { nodes: ['n3'], rules: cutBetween(['n3'], ['n1', 'n2']) };

test.each([
  ['# an episode', [1.5, 2.6]],
  [shrunkHeader, [0.1, 1.5, 2.6]],
])('a run of "%s" shows the faults that began at %j s', (header, expected) => {
  const run = staleRead();
  for (const ms of [100, 1_500, 2_600, 4_000]) run.step(ms, ms + 700, `at ${ms}`, cut, isolated);
  const { facts, ...judgement } = judge(run.phase(9_000, 'stop').build());
  const { scenarios } = scenarioPlan(`${header}\nsleep 1s`, 'failed.scenario', facts.plan);
  const story = buildStory({ ...judgement, facts: { ...facts, plan: { ...facts.plan, scenarios } } });
  const faults = story?.steps.filter(({ isFault }) => isFault);
  expect(faults?.map(({ atNs }) => Math.round(atNs / 1e8) / 10)).toEqual(expected);
});

test.each(['leader', 'follower'] as const)(
  'statuses alone prove no rule behind the stale read of a %s',
  (role) => {
    const run = staleRead().step(2_100, 4_000, 'cut', cut, isolated).status(2_900, 'n3', { role });
    expect(storyOf(run)).toMatchObject({
      rule: undefined,
      faultyBehaviour: undefined,
      expected: expect.anything(),
    });
  },
);

test('the wording of each kind of fault, with its end', () => {
  const effect = { kind: 'message', of: 'AppendEntries', how: 'hold' } as const;
  const during = (fault: Fault, rules: LinkRule[] = []) =>
    staleRead().step(2_100, 2_600, 'fault', fault, { nodes: ['n3'], rules });
  const down = (fault: Fault) => crashed(afterHarmlessKill(), 5_000, fault, ['n3']);
  const value = { reason: 'exited', message: 'n3 exited.', output: '' };
  const runs = [
    during(cut, isolated.rules),
    during(
      cut,
      isolated.rules.filter(({ flow }) => flow.to === 'n3'),
    ),
    during(cut, [...isolated.rules, ...cutBetween(['n1'], ['n2'])]),
    during({ ...effect, target }, [{ flow: { from: 'n3', to: 'n1' }, effect }]),
    during({ kind: 'pause', target }),
    during({ kind: 'stalled-disk', target }),
    staleRead().change(2_100, 2_200, { from: ['n1', 'n2', 'n3'], to: ['n1', 'n2'] }),
    crashed(staleRead(), 2_600, { kind: 'kill', target }, ['n1', 'n3'])
      .life(2_700, 'n1', 'up', 2)
      .life(2_750, 'n3', 'up', 2),
    down({ kind: 'power-cut', target }).life(5_100, 'n3', 'up', 2).observe(20_000, exit),
    down({ kind: 'failing-disk', target, how: 'full' }).observe(5_100, {
      f: 'start-failed',
      node: 'n3',
      value,
    }),
  ];
  const texts = runs
    .map(storyOf)
    .map((story) => [story?.headline.en, ...sentencesOf(story?.steps), ''].join('\n'));
  expectGolden(texts.join('\n'), join(import.meta.dirname, 'testdata/faults.txt'));
});

test.each([16, 60, 1_024])(
  'a random value of %i characters gets a name, unless a read returns a damaged copy',
  (length) => {
    const value = randomText(seededRandom(1), length);
    const textsAfter = (found: string | null): (string | undefined)[] => {
      const run = started().write(value, { process: 0, from: 10, to: 20 });
      const story = storyOf(run.read(found, { process: 1, from: 30, to: 40 }));
      return [sentencesOf(story?.steps).join(' '), story?.symptom.en];
    };
    for (const text of textsAfter(null))
      expect(text).toMatch(new RegExp(` A \\(${length} characters\\) (to|\\(ended)`));
    for (const text of textsAfter(`${value}x`)) expect(text).toContain(value.slice(0, 12));
  },
);

test('a run that fails for bypassing the links says so, and does not blame the lab', () => {
  const run = new RunBuilder({ judgedBy: ['quorum', 'links'] })
    .allUp(1)
    .phase(2, 'faults')
    .step(1_000, 3_000, 'cut-1', cut, { nodes: ['n1'], rules: cutBetween(['n1'], ['n2', 'n3']) })
    .write('v', { process: 0, node: 'n1', from: 1_500, to: 1_510 })
    .read('v', { process: 1, node: 'n2', from: 2_000, to: 2_010 });
  expect(buildStory(judge(run.build()))?.headline.en).toMatch(/\bbypass/);
});

test.each([
  [290, true],
  [310, false],
])('a write from %i ms gives its start only if a fault began while it was pending', (from, hasStart) => {
  const run = started()
    .step(300, 900, 'cut', cut, { nodes: ['n1'], rules: cutBetween(['n1'], ['n2', 'n3']) })
    .write('a', { process: 1, from, to: 800, outcome: 'info' })
    .read('a', { process: 2, from: 1_000, to: 1_010 })
    .read(null, { process: 3, from: 1_100, to: 1_110 });
  const write = storyOf(run)?.steps.find(({ atNs }) => atNs === 800e6)?.sentence.en;
  expect([write?.includes('n1'), write?.includes(`0.${from} s`)]).toEqual([true, hasStart]);
});
