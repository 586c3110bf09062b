/** The screen of a run has one finding, with the faults that were active. */
import { expect, test } from '@jest/globals';
import { RunBuilder } from '../../check/testdata/run-builder.ts';
import { judge } from '../../check/verdict.ts';
import { nodeChange } from '../../explain/story/step-text.ts';
import { exceptionRows, runOutput } from './node-output.ts';
import { runFailure } from './run-failure.ts';
import { smallRunInfo } from './testdata/small-run.ts';
import { crashText } from '../../explain/story/fault-text.ts';

const started = (): RunBuilder => new RunBuilder().allUp(1).phase(2, 'faults');
const panic = (ms: number): string =>
  'panic: full\n\ngoroutine 7 [running]:\nmain.save()\n\t/src/raft.go:11 +0x1'.replaceAll(
    /^/gm,
    `    ${(ms / 1_000).toFixed(3)} s  `,
  );

function screenOf(run: RunBuilder, logs: Readonly<Record<string, string>> = {}) {
  const judgement = judge(run.phase(60_000, 'stop').build());
  return runFailure(
    { ...judgement, facts: { ...judgement.facts, logs: new Map(Object.entries(logs)) } },
    smallRunInfo,
  );
}

const nodes = ['n1', 'n2', 'n3'];

/** All nodes lose power at 10 s, and with it a write that n1 acknowledges just afterwards. */
function lostWrite(from = 9_990): RunBuilder {
  const run = started().stage(9_980, 'cut', 'begins', { kind: 'power-cut', target: 'all' }, { nodes });
  for (const node of nodes) run.life(10_000, node, 'down', 1).life(11_000, node, 'up', 2);
  return run
    .write('one', { process: 0, from, to: 10_040 })
    .read(null, { process: 1, from: 15_000, to: 15_010 });
}

test.each([9_990, 10_010])('shows a power cut during which a write from %d ms was acknowledged', (from) => {
  expect(screenOf(lostWrite(from)).steps?.map(({ text }) => text)).toContainEqual(
    expect.stringContaining(crashText('power-cut', nodes).en),
  );
});

test('shows the crash during which a node missed the write', () => {
  const run = started()
    .life(100, 'n3', 'down', 1)
    .write('one', { process: 0, from: 200, to: 210 })
    .life(300, 'n3', 'up', 2)
    .read(null, { process: 1, from: 400, to: 410, node: 'n3' });
  expect(screenOf(run).steps?.[0]?.text).toEqual(killed('n3'));
});

test.each([
  ['the process that failed', 'n1', 12_000, true],
  ['an earlier process', 'n1', 1_000, false],
  ['a later time', 'n1', 45_000, false],
  ['another node', 'n2', 12_000, false],
])('an exception of %s (%s, %d ms) is quoted: %s', (_, node, ms, isQuoted) => {
  expect(screenOf(lostWrite(), { [node]: panic(ms) }).exception !== undefined).toBe(isQuoted);
});

test('an exception from long before a violation is not quoted', () => {
  const run = () =>
    started()
      .write('one', { process: 0, from: 50_000, to: 50_010 })
      .read(null, { process: 1, from: 51_000, to: 51_010 });
  expect(screenOf(run(), { n1: panic(1_000) }).exception).toBeUndefined();
  expect(screenOf(run(), { n1: panic(50_500) }).exception).toBeDefined();
});

const lostTerm = (): RunBuilder =>
  started()
    .status(1_000, 'n2', { term: 5 })
    .life(2_000, 'n2', 'down', 1)
    .life(3_000, 'n2', 'up', 2)
    .status(4_000, 'n2', { term: 1 });

test('a later failed start of another node is only listed', () => {
  const value = { reason: 'exited', message: 'n3 exited.', output: panic(50_000) };
  const { others, headline, exception, steps, facts } = screenOf(
    lostTerm().observe(50_000, { f: 'start-failed', node: 'n3', value }),
  );
  expect(headline).toContain('n2');
  expect(JSON.stringify({ exception, steps, facts })).not.toMatch(/n3|panic/);
  expect(others).toContainEqual(expect.stringMatching(/^alive/));
});

test('a term that was lost long before a write is not part of its explanation', () => {
  const run = lostTerm()
    .write('one', { process: 0, from: 30_000, to: 30_010 })
    .read(null, { process: 1, from: 31_000, to: 31_010 });
  const { others, steps, facts } = screenOf(run);
  // The severity is that of the whole run, including its other failures.
  const explanation = facts?.filter(([label]) => label !== 'severity');
  expect(JSON.stringify({ steps, explanation })).not.toMatch(/n2|term/);
  expect(others).toContainEqual(expect.stringMatching(/^status-promises/));
});

test.each([
  [1_500, false],
  [5_000, true],
])('without a verdict, an exception at %d ms is quoted unless the lab caused it: %s', (ms, isQuoted) => {
  const fault = { kind: 'failing-disk', target: 'n1', how: 'full' } as const;
  const run = started();
  for (const [at, stage] of [
    [1_000, 'begins'],
    [1_010, 'in-force'],
    [2_000, 'ends'],
    [2_010, 'over'],
  ] as const)
    run.stage(at, 'disk', stage, fault, { nodes: ['n1'] });
  const judgement = judge(run.phase(60_000, 'stop').build());
  const facts = { ...judgement.facts, logs: new Map([['n1', panic(ms)]]) };
  expect(exceptionRows(runOutput({ ...judgement, facts }, smallRunInfo)).length > 0).toBe(isQuoted);
});

const textsOf = (run: RunBuilder): string[] => screenOf(run).steps?.map(({ text }) => text) ?? [];
const killed = (...which: string[]) => expect.stringContaining(crashText('kill', which).en);
const miss = { process: 1, from: 3_000, to: 3_010, node: 'n3' };

test.each([
  ['its output', { f: 'snapshot-install', value: {} }],
  [
    'a status without a term',
    {
      f: 'partial-status',
      value: {
        life: 2,
        asked: 24e8,
        status: { id: 'n3', leader: null, features: [], snapshotsInstalled: 1 },
      },
    },
  ],
])('shows the kills on each side of a lost write, and an install that is known from %s', (_, install) => {
  const run = started()
    .observe(2_500, { ...install, node: 'n3' })
    .life(1_000, 'n2', 'down', 1)
    .write('one', { process: 0, from: 1_050, to: 1_060 })
    .life(1_100, 'n1', 'down', 1)
    .life(1_110, 'n3', 'down', 1)
    .life(2_000, 'n2', 'up', 2)
    .life(2_000, 'n3', 'up', 2);
  expect(textsOf(run.read(null, miss))).toEqual([
    killed('n2'),
    expect.stringContaining('one'),
    killed('n1'),
    killed('n3'),
    expect.stringMatching(/n3.*snapshot/),
    expect.stringContaining('∅'),
  ]);
});

test('shows the kill of the node that acknowledged a lost write, and the pause of the one that missed it', () => {
  const run = started()
    .write('one', { process: 0, from: 100, to: 110 })
    .life(200, 'n1', 'down', 1)
    .step(1_000, 2_000, 'p', { kind: 'pause', target: 'n3' }, { nodes: ['n3'] });
  expect(textsOf(run.read(null, miss))).toEqual(
    expect.arrayContaining([killed('n1'), expect.stringMatching(/pauses n3/)]),
  );
});

/** Adds a progress check after the heal, in which no write gets a response. */
function stalled(run: RunBuilder): RunBuilder {
  for (const [ms, stage] of [
    [1_050, 'begins'],
    [50_000, 'ends'],
  ] as const)
    run.observe(ms, { f: 'progress-check', value: { stage, property: 'recovers', requests: ['write'] } });
  for (let ms = 1_100; ms < 50_000; ms += 250)
    for (const [at, node] of [...nodes, 'n4'].slice(0, run.plan.nodes.length).entries())
      run
        .status(ms, node, {})
        .write('two', { process: 4 * ms + at, node, from: ms, to: ms + 200, outcome: 'info' });
  return run;
}

test('shows the kill of a single node after which the cluster served nothing', () => {
  const run = started()
    .write('one', { process: 0, from: 100, to: 110 })
    .life(200, 'n1', 'down', 1)
    .life(300, 'n1', 'up', 2)
    .phase(1_000, 'recover');
  expect(textsOf(stalled(run))).toContainEqual(killed('n1'));
});

test('a fault that is slow to inject and to heal is shown from its start to its end', () => {
  const run = started().write('one', { process: 0, from: 1_300, to: 1_310 });
  const stages = { begins: 1_000, 'in-force': 1_800, ends: 1_801, over: 2_500 } as const;
  for (const stage of ['begins', 'in-force', 'ends', 'over'] as const)
    run.stage(stages[stage], 'p', stage, { kind: 'pause', target: 'n2' }, { nodes: ['n2'] });
  expect(screenOf(run.read(null, miss)).steps?.[0]).toMatchObject({
    label: '1 s',
    text: expect.stringMatching(/n2.*1\.80? s.*2\.50? s/),
  });
});

test('different states are explained with the last crash of each node, however long ago', () => {
  const run = started()
    .life(100, 'n3', 'down', 1)
    .life(200, 'n3', 'up', 2)
    .life(300, 'n1', 'down', 1)
    .life(400, 'n1', 'up', 2)
    .status(50_000, 'n2', { appliedIndex: 7, appliedHash: 'aa' })
    .status(50_100, 'n3', { appliedIndex: 7, appliedHash: 'bb' }, { life: 2 });
  const keys = screenOf(run).steps?.filter(({ isKey }) => isKey === true);
  expect(keys?.map(({ text }) => text)).toEqual([
    killed('n3'),
    expect.stringMatching(/^n2 reports/),
    expect.stringMatching(/^n3 reports/),
  ]);
});

test('a stall of a store shows the pending addition, and not the spare that it never started', () => {
  const run = new RunBuilder({ nodes: [...nodes, 'n4'], voters: nodes })
    .allUp(1)
    .phase(2, 'faults')
    .change(50, 60, { from: nodes, to: [...nodes, 'n4'], outcome: 'info' })
    .write('one', { process: 0, from: 100, to: 110 })
    .phase(1_000, 'recover');
  for (const node of ['n1', 'n4']) run.life(200, node, 'down', 1).life(300, node, 'up', 2);
  const judgement = judge(stalled(run).phase(60_000, 'stop').build());
  const facts = { ...judgement.facts, guarantees: { ...judgement.facts.guarantees, runsAsNonMember: false } };
  expect(runFailure({ ...judgement, facts }, smallRunInfo).steps?.map(({ text }) => text)).toEqual([
    expect.stringMatching(/n4.*voters.*unknown/),
    expect.stringMatching(/kills n1, and it/),
    expect.stringContaining('stops waiting'),
  ]);
});

/** n3 misses a write that its snapshot covers. That suggests an incomplete snapshot, but does not prove it. */
const missAfterSnapshot = (): RunBuilder =>
  started()
    .write('one', { process: 0, from: 100, to: 110 })
    .status(200, 'n1', { role: 'leader', lastLogIndex: 5 })
    .status(2_000, 'n3', { appliedIndex: 9, snapshotIndex: 9, snapshotsInstalled: 1 })
    .read(null, miss);

test('an inferred rule stays in the results, but the screen does not name it', () => {
  const { headline, facts } = screenOf(missAfterSnapshot());
  expect(JSON.stringify({ headline, facts })).not.toContain('snapshot');
  expect(judge(missAfterSnapshot().build()).cause?.rule).toBe('snapshots-are-whole');
});

test('a screen follows the first key that failed, without the rule of another', () => {
  const run = missAfterSnapshot()
    .write('two', { process: 2, from: 50, to: 60, key: 'first' })
    .read(null, { process: 2, from: 70, to: 80, key: 'first', node: 'n3' })
    .readBack(65, 4_000, 'n3');
  const { headline, steps, facts } = screenOf(run);
  expect(headline).toMatch(/^2 acknowledged/);
  expect(steps?.[0]?.text).toContain('first');
  expect(JSON.stringify({ steps, facts })).not.toMatch(/\bx\b|§/);
});

test('different hashes are the headline, with the install that came before them', () => {
  const run = started()
    .status(100, 'n2', { appliedIndex: 7, appliedHash: 'aa' })
    .status(200, 'n3', { appliedIndex: 7, appliedHash: 'bb', snapshotsInstalled: 1 });
  const { headline, steps } = screenOf(run);
  expect(headline).toMatch(/n2 and n3.* 7/);
  expect(steps?.[0]?.text).toBe(nodeChange('installed', 'n3').sentence.en);
});

test('a rule that was inferred from an earlier finding is not quoted', () => {
  const run = lostWrite()
    .status(100, 'n2', { appliedIndex: 1, appliedHash: 'aa' })
    .status(100, 'n3', { appliedIndex: 1, appliedHash: 'bb' });
  expect(screenOf(run).facts?.map(([label]) => label)).not.toContain('rule');
});

test.each([
  ['', '""'],
  [' a\n\u202e', String.raw`" a\n\u{202e}"`],
  ['∅', '"∅"'],
  ['键é', '键é'],
  [`a${'🙂'.repeat(99)}z`, `a${'🙂'.repeat(15)}…${'🙂'.repeat(7)}z (101 characters)`],
])('shows an unusual key and value legibly (%#)', (text, shown) => {
  const run = started().write(text, { process: 0, from: 100, to: 110, key: text });
  const { headline, steps } = screenOf(run.read(null, { ...miss, key: text }));
  expect(headline).toContain(` ${shown} `);
  expect(steps?.[0]?.text).toContain(`${shown} to ${shown}`);
});
