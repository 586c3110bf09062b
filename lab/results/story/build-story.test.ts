import { expect, test } from '@jest/globals';
import { join } from 'node:path';
import { randomText, seededRandom } from '@raft-lab/workloads';
import type { Status } from '../../formats/history/history.ts';
import type { Fault } from '../../formats/plan/plan.ts';
import { expectGolden } from '../../support/testing/golden.ts';
import { crashes, headline, linkChange, nodeChange, response, stall, type StepText } from './step-text.ts';
import { stacksMark } from '../../formats/history/stacks.ts';
import type { Evidence } from '../../check/property.ts';
import { cutBetween, RunBuilder } from '../../check/testdata/run-builder.ts';
import { judge, type Judgement } from '../../check/verdict.ts';
import { disruptionsIn } from './story-events.ts';
import type { Moment } from '../diagram/moment.ts';
import { storyText } from './story-lines.ts';
import { buildStory } from './build-story.ts';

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
  const property = { name, verdict: 'fail', concern: 'safety', evidence: [evidence] } as const;
  return { ...passed, verdict: 'fail', exitCode: 1, properties: [property], cause: undefined };
}

test('a run that did not fail has no story', () => {
  expect(buildStory({ ...passed, verdict: 'pass' })).toBeUndefined();
});

test('a story has at most eight steps in chronological order, however much evidence there is', () => {
  const events = passed.facts.operations.map(({ invoke }) => invoke.index);
  const steps = buildStory(failedWith('linearizable', { summary: 'All of them.', events }))?.steps ?? [];
  expect(steps.length).toBeGreaterThan(4);
  expect(steps.length).toBeLessThanOrEqual(8);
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
  const textOf = (each: typeof facts) => disruptionsIn(each, [])[0]?.describe({} as Moment).sentence.en;
  expect(textOf(facts)).toContain('n3');
  expect(textOf({ ...facts, hasAdapter: true })).not.toContain('n3');
});

test('evidence without history lines still produces a step', () => {
  const story = buildStory(failedWith('membership', { summary: 'Two changes at once.', events: [] }));
  expect(story?.steps.at(-1)).toMatchObject({ mark: 'symptom', sentence: headline('membership', undefined) });
});

test('a step includes the output of its node, which only the report shows', () => {
  const { invoke } = passed.facts.operations.at(-1) ?? {};
  const failed = failedWith('linearizable', { summary: 'The last one.', events: [invoke?.index ?? 0] });
  const logs = new Map([['n1', '    0.980 s  2026/01/02 10:11:12 [0] takes v980\n    5.000 s  later\n']]);
  const story = buildStory({ ...failed, facts: { ...failed.facts, logs } });
  expect(story?.steps.at(-1)?.printed).toEqual({ node: 'n1', lines: ['[0] takes v980'] });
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

const target = 'n1';
test.each([
  ['a kill', { kind: 'kill', target }, undefined, ['killed']],
  ['a power cut', { kind: 'power-cut', target }, undefined, ['lost-power']],
  [
    'a power cut during a stall',
    { kind: 'power-cut', target },
    { kind: 'stalled-disk', target },
    ['disk-stalled', 'lost-power'],
  ],
  [
    'a failed disk',
    undefined,
    { kind: 'failing-disk', target, how: 'full' },
    ['disk-failed', 'killed-with-failed-disk'],
  ],
] as const)('the story of a lost write names %s', (_, crash, diskFault, changes) => {
  const nodes = [target];
  const run = new RunBuilder().allUp(1).phase(2, 'faults').status(10, 'n1', { role: 'leader', term: 1 });
  if (diskFault !== undefined) run.step(50, 400, 'disk', diskFault, { nodes });
  run.write('one', { process: 0, from: 100, to: 110 });
  if (crash !== undefined) run.stage(200, 'crash', 'begins', crash, { nodes });
  run.life(201, target, 'down', 1).status(600, 'n2', { role: 'leader', term: 2 });
  run.read(null, { process: 1, from: 700, to: 710 });
  const sentences = buildStory(judge(run.phase(800, 'stop').build()))?.steps.map(({ sentence }) => sentence);
  const all = ['disk-stalled', 'disk-failed', ...crashes] as const;
  const shown = all.filter((change) =>
    sentences?.some(({ zh }) => zh === nodeChange(change, nodes).sentence.zh),
  );
  expect(shown).toEqual(changes);
});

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
  expect(story?.headline).toEqual(headline(expected, undefined));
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

test.each([
  [{ kind: 'kill', target }, ['killed']],
  [{ kind: 'power-cut', target }, ['lost-power']],
  [{ kind: 'failing-disk', target, how: 'full' }, ['disk-failed', 'killed-with-failed-disk']],
] as const)('a node that cannot restart after %j is explained by that fault', (fault, changes) => {
  const run = () => crashed(afterHarmlessKill(), 5_000, fault, ['n3']);
  const ofN3 = (last: 'start-failed' | 'ended') =>
    sentencesOf([...changes, last].map((change) => nodeChange(change, ['n3'])));
  const value = { reason: 'exited', message: 'n3 exited.', output: '' };
  const neverReady = run().observe(5_100, { f: 'start-failed', node: 'n3', value });
  expect(sentencesOf(storyOf(neverReady)?.steps)).toEqual(ofN3('start-failed'));
  const exitsSoon = run().life(5_100, 'n3', 'up', 2).observe(5_500, exit);
  expect(sentencesOf(storyOf(exitsSoon)?.steps)).toEqual(expect.arrayContaining(ofN3('ended')));
});

test.each([
  ['kill', 'killed', false],
  ['power-cut', 'lost-power', true],
] as const)('an exit long after a %s shows "%s": %s', (kind, change, isShown) => {
  const run = crashed(started(), 100, { kind, target }, ['n3']).life(200, 'n3', 'up', 2);
  const sentences = sentencesOf(storyOf(run.observe(20_000, exit))?.steps);
  expect(sentences.includes(nodeChange(change, ['n3']).sentence.en)).toBe(isShown);
});

test('a lost write is explained by the kill of all nodes, even if no election is known', () => {
  const nodes = ['n1', 'n2', 'n3'];
  const run = started().write('one', { process: 0, from: 10, to: 20 });
  crashed(run, 100, { kind: 'kill', target: 'all' }, nodes);
  for (const node of nodes) run.life(200, node, 'up', 2);
  const story = storyOf(run.read(null, { process: 1, from: 700, to: 710 }));
  expect(sentencesOf(story?.steps)).toContain(nodeChange('killed', nodes).sentence.en);
});

test('a cluster that does not recover is explained by the power cut after which it served nothing', () => {
  const nodes = ['n2', 'n3'];
  const run = afterHarmlessKill().write('one', { process: 0, from: 500, to: 510 });
  crashed(run, 1_000, { kind: 'power-cut', target }, nodes);
  const failed = failedWith('recovers', { summary: 'No write was accepted.', events: [] });
  const properties = failed.properties.map((property) => ({ ...property, concern: 'liveness' as const }));
  const story = buildStory({ ...failed, properties, facts: run.phase(9_000, 'stop').build() });
  expect(sentencesOf(story?.steps)).toContain(nodeChange('lost-power', nodes).sentence.en);
});

/** The isolated n3 serves a stale read. It reports the first role before the read, and the second after it. */
function staleRead(...roles: Status['role'][]): RunBuilder {
  const run = started()
    .write('old', { process: 0, from: 10, to: 20 })
    .step(100, 900, 'cut', cut, { nodes: ['n3'], rules: cutBetween(['n3'], ['n1', 'n2']) })
    .write('new', { process: 0, from: 500, to: 510 })
    .read('old', { process: 1, from: 600, to: 610, node: 'n3' });
  roles.forEach((role, at) => run.status(550 + 100 * at, 'n3', { role }));
  return run;
}

test('a stale read is explained by the partition of its node, even if that caused no election', () => {
  const partition = linkChange([['n3'], ['n1', 'n2']], [{ from: 'n3', to: 'n1' }]);
  expect(sentencesOf(storyOf(staleRead())?.steps)).toContain(partition.sentence.en);
});

test('the probable cause of a stale read names a role only if the node certainly had it', () => {
  const roles = [['leader', 'leader'], ['follower', 'follower'], ['leader', 'follower'], []] as const;
  const stories = roles.map((reported) => storyOf(staleRead(...reported)));
  expect(new Set(stories.map((story) => story?.probableCause?.en)).size).toBe(3);
  const texts = stories.map(
    (story, at) =>
      `[${roles[at]?.join(', ')}]\n${story?.probableCause?.en}\n${story?.correctBehaviour?.en}\n`,
  );
  expectGolden(texts.join('\n'), join(import.meta.dirname, 'testdata/stale-read-roles.txt'));
});

const effect = { kind: 'message', of: 'AppendEntries', how: 'hold' } as const;
const held = { ...effect, target } as const;
const slow = { kind: 'latency', target, latencyMs: 90, jitterMs: 0 } as const;

test.each([
  [held, 580, ['n3'], /holds back one AppendEntries/],
  [held, 200, ['n3'], undefined],
  [slow, 900, ['n3'], /delays .* n3/],
  [slow, 900, ['n2'], undefined],
  [slow, 900, ['n1', 'n2', 'n3'], undefined],
  [{ kind: 'pause', target }, 550, ['n3'], /pauses n3.* resumes n3/],
] as const)('a stale read at n3 after %j until %i ms at %j shows %s', (fault, toMs, nodes, shown) => {
  const rules = fault === held ? [{ flow: { from: 'n3', to: 'n1' }, effect }] : [];
  const run = started()
    .write('old', { process: 0, from: 10, to: 20 })
    .step(100, toMs, 'fault', fault, { nodes, rules })
    .write('new', { process: 0, from: 500, to: 510 })
    .read('old', { process: 1, from: 600, to: 610, node: 'n3' });
  const faults = sentencesOf(storyOf(run)?.steps).filter((sentence) => sentence.startsWith('The lab'));
  expect(faults.join(' ')).toMatch(shown ?? /^$/);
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

test('a leader that served a stale read as a follower is shown to step down', () => {
  const run = staleRead('follower', 'follower').status(5, 'n3', { role: 'leader' });
  expect(sentencesOf(storyOf(run)?.steps).at(-2)).toMatch(/^n3 .* follower/);
});
