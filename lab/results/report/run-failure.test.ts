/** The screen of a run has one finding, with the fault that caused it. */
import { expect, test } from '@jest/globals';
import { RunBuilder } from '../../check/testdata/run-builder.ts';
import { judge } from '../../check/verdict.ts';
import { nodeChange } from '../story/step-text.ts';
import { exceptionRows, runOutput } from './node-output.ts';
import { runFailure } from './run-failure.ts';
import { smallRunInfo } from './testdata/small-run.ts';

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
  expect(screenOf(lostWrite(from))?.steps?.map(({ text }) => text)).toContain(
    nodeChange('lost-power', nodes).sentence.en,
  );
});

test('shows the crash during which a node missed the write', () => {
  const run = started()
    .life(100, 'n3', 'down', 1)
    .write('one', { process: 0, from: 200, to: 210 })
    .life(300, 'n3', 'up', 2)
    .read(null, { process: 1, from: 400, to: 410, node: 'n3' });
  expect(screenOf(run)?.steps?.[0]?.text).toBe(nodeChange('killed', ['n3']).sentence.en);
});

test.each([
  ['the process that failed', 'n1', 12_000, true],
  ['an earlier process', 'n1', 1_000, false],
  ['a later time', 'n1', 45_000, false],
  ['another node', 'n2', 12_000, false],
])('an exception of %s (%s, %d ms) is quoted: %s', (_, node, ms, isQuoted) => {
  expect(screenOf(lostWrite(), { [node]: panic(ms) })?.exception !== undefined).toBe(isQuoted);
});

const lostTerm = (): RunBuilder =>
  started()
    .status(1_000, 'n2', { term: 5 })
    .life(2_000, 'n2', 'down', 1)
    .life(3_000, 'n2', 'up', 2)
    .status(4_000, 'n2', { term: 1 });

test('a later failed start of another node is only listed', () => {
  const value = { reason: 'exited', message: 'n3 exited.', output: panic(50_000) };
  const { others, headline, exception, steps, facts } =
    screenOf(lostTerm().observe(50_000, { f: 'start-failed', node: 'n3', value })) ?? {};
  expect(headline).toContain('n2');
  expect(JSON.stringify({ exception, steps, facts })).not.toMatch(/n3|panic/);
  expect(others).toContainEqual(expect.stringMatching(/^alive/));
});

test('a term that was lost long before a write is not part of its explanation', () => {
  const run = lostTerm()
    .write('one', { process: 0, from: 30_000, to: 30_010 })
    .read(null, { process: 1, from: 31_000, to: 31_010 });
  const { others, steps, facts } = screenOf(run) ?? {};
  expect(JSON.stringify({ steps, facts })).not.toMatch(/n2|term/);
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
