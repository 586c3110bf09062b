import { expect, test } from '@jest/globals';
import type { NodeId, Status } from '../../formats/history/history.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import type { Call, RpcResponse } from '../../formats/history/rpc.ts';
import { mentioning } from '../../check/testdata/evidence.ts';
import { cutBetween, RunBuilder } from '../../check/testdata/run-builder.ts';
import { judge } from '../../check/verdict.ts';
import { converges } from './converges.ts';

const majority = ['n1', 'n2'];
const fault = { kind: 'quiet', target: 'majority', stableMs: 1_500 } as const;
const times = (everyMs: number): number[] =>
  Array.from({ length: 8_000 / everyMs }, (_, i) => 1_000 + i * everyMs);

/** A quiet phase from 1 s to 9 s. By default, n1 leads n2 in term 1, and both have applied 5 entries. */
function quietRun(statusAt?: (node: NodeId, ms: number) => Partial<Status>, pollMs = 100): RunBuilder {
  const run = new RunBuilder().allUp(0).phase(1, 'faults');
  run.step(1_000, 9_000, 'q', fault, { nodes: majority, rules: cutBetween(majority, ['n3']) });
  for (const ms of [500, ...times(pollMs)])
    for (const node of majority) {
      const role = node === 'n1' ? 'leader' : 'follower';
      run.status(ms, node, { role, leader: 'n1', appliedIndex: 5, ...statusAt?.(node, ms) });
    }
  return run;
}

const written = (run: RunBuilder, from = 1_250) => run.write('a', { process: from, from, to: from + 5 });
const lagging = (untilMs = Infinity) =>
  quietRun((node, ms) => (node === 'n2' && ms < untilMs ? { appliedIndex: 3 } : {}));
const check = (run: RunBuilder, messages: readonly MessageLine[] = []) =>
  converges({ ...run.build(), messages: messages.toSorted((a, b) => a.time - b.time) });

/** Repeats an RPC between n1 and n2 throughout the phase. */
function rpcs(callOf: (n: number) => Call, response: Partial<RpcResponse>, everyMs = 100): MessageLine[] {
  return times(everyMs).flatMap((ms, n) => {
    const call = callOf(n);
    const [from, to, id] = call.type === 'RequestVote' ? ['n2', 'n1', ms + 20] : ['n1', 'n2', ms];
    return [
      { time: id * 1e6, from, to, id, call },
      { time: id * 1e6, re: id, answer: { term: 1, ...response } },
    ];
  });
}

function append(prevLogIndex: number, leaderCommit = 5): Call {
  return { type: 'AppendEntries', term: 1, prevLogIndex, prevLogTerm: 1, entries: [], leaderCommit };
}

test('a phase passes only with a write', () => {
  expect(check(written(quietRun()))).toMatchObject({ outcome: 'passed' });
  expect(check(quietRun())).toMatchObject({ outcome: 'failed', concern: 'liveness' });
});

test('a voter without a status is not reported as having another term', () => {
  const run = new RunBuilder().allUp(0).phase(1, 'faults');
  run.step(1_000, 9_000, 'q', fault, { nodes: majority, rules: cutBetween(majority, ['n3']) });
  run.status(500, 'n2', { role: 'follower', leader: 'n1' });
  for (const ms of [500, ...times(100)]) run.status(ms, 'n1', { role: 'leader', leader: 'n1' });
  expect(check(run)).toMatchObject({
    outcome: 'failed',
    evidence: [{ summary: expect.stringMatching(mentioning('but n2', 'status')) }],
  });
  expect(check(quietRun((node) => ({ term: node === 'n1' ? 2 : 1 })))).toMatchObject({
    outcome: 'failed',
    evidence: [{ summary: expect.stringMatching(mentioning('terms')) }],
  });
});

test('a follower may lag until the first write of its leader, but not after it', () => {
  expect(check(written(lagging(1_300)))).toMatchObject({ outcome: 'passed' });
  expect(check(written(lagging()))).toMatchObject({ outcome: 'failed' });
  expect(
    check(
      written(lagging(), 600),
      rpcs(() => append(5, 3), { success: true }),
    ),
  ).toMatchObject({
    evidence: [{ rule: 'tells-commits' }],
  });
});

test.each([
  ['followers-catch-up', written(lagging()), rpcs(() => append(3), { success: true })],
  ['goes-back-to-agreement', written(lagging()), rpcs(() => append(5), { success: false })],
  ['commits-what-quorum-holds', quietRun(), rpcs(() => append(6), { success: true })],
])('the messages explain a stall with %s, which the user can accept', (rule, run, messages) => {
  expect(check(run, messages)).toMatchObject({ outcome: 'failed', evidence: [{ rule }] });
  const accepted = converges({ ...run.build(), messages, accepts: (_, evidence) => evidence.rule === rule });
  expect(accepted).toHaveProperty('outcome', 'skipped');
});

test.each([
  ['a leader that backs up slowly', quietRun(), rpcs((n) => append(500 - n), { success: false })],
  ['a long backlog', quietRun((node) => (node === 'n1' ? { appliedIndex: 500 } : {})), []],
  ['a few slow elections', quietRun((_, ms) => (ms > 500 ? { role: 'candidate', term: ms >> 10 } : {})), []],
  ['another fault', quietRun().step(900, 9_500, 's', { kind: 'pause', target: 'n2' }, { nodes: ['n2'] }), []],
])('a phase with %s is skipped', (_, run, messages) => {
  expect(check(run, messages)).toMatchObject({ cause: 'no-evidence' });
});

test.each([
  ['a stall', quietRun()],
  ['a series of elections', quietRun((_, ms) => ({ term: ms >> 9 }))],
])('%s fails, unless the machine was overloaded', (_, run) => {
  expect(check(run)).toMatchObject({ outcome: 'failed' });
  for (const ms of times(1_000)) run.observe(ms + 1_000, { f: 'processor-wait', value: { ms: 900 } });
  expect(check(run)).toMatchObject({ outcome: 'inconclusive', evidence: [{ overloaded: true }] });
});

test.each([
  [100_000, 'inconclusive'],
  [200_000, 'failed'],
])("an overloaded machine only extends a store's limit: a stall of %d ms is %s", (endMs, outcome) => {
  const run = new RunBuilder().allUp(0).phase(1, 'faults');
  run.step(1_000, endMs, 'q', fault, { nodes: majority, rules: cutBetween(majority, ['n3']) });
  for (let ms = 500; ms < endMs; ms += 1_000)
    run
      .status(ms, 'n1', { role: 'leader', leader: 'n1', appliedIndex: 5 })
      .status(ms, 'n2', { leader: 'n1', appliedIndex: 3 })
      .observe(ms, { f: 'processor-wait', value: { ms: 900 } });
  expect(converges({ ...run.build(), progressWithinMs: 60_000 })).toMatchObject({ outcome });
});

test('with a short limit, a stall on an overloaded machine is inconclusive, however long it lasts', () => {
  const run = quietRun();
  const checkWithShortLimit = () =>
    converges({ ...run.build(), plan: { ...run.plan, recoverWithinMs: 2_000 } });
  expect(checkWithShortLimit()).toMatchObject({ outcome: 'failed' });
  for (const ms of times(1_000)) run.observe(ms + 1_000, { f: 'processor-wait', value: { ms: 900 } });
  expect(checkWithShortLimit()).toMatchObject({ outcome: 'inconclusive', evidence: [{ overloaded: true }] });
});

test.each([
  ['spin', { nodesCpuMs: 1_500 }, 0, 'failed'],
  ['spin, which once stalls the lab', { nodesCpuMs: 1_500 }, 150, 'failed'],
  ['spin while the lab hardly runs', { nodesCpuMs: 1_500 }, 3_000, 'inconclusive'],
  ['get little CPU time', { nodesCpuMs: 200 }, 0, 'inconclusive'],
  ['spin under an extreme load', { nodesCpuMs: 1_500, loadPerCore: 20 }, 0, 'inconclusive'],
])('a stall on a saturated machine, where the nodes %s', (_, measured, lagMs, outcome) => {
  const run = quietRun();
  for (const ms of times(1_000))
    run.observe(ms + 1_000, { f: 'processor-wait', value: { ms: 900, ...measured } });
  if (lagMs > 0) run.lag(5_500, lagMs);
  const result = converges({ ...run.build(), plan: { ...run.plan, recoverWithinMs: 2_000 } });
  expect(result).toMatchObject({ outcome });
});

test.each([
  [20_000, 'failed'],
  [200, 'inconclusive'],
])('a stall on a saturated machine, where the leader sends %d bytes per ms: %s', (bytesPerMs, outcome) => {
  const run = quietRun();
  for (const ms of times(1_000))
    run.observe(ms + 1_000, { f: 'processor-wait', value: { ms: 900, nodesCpuMs: 200 } });
  for (const ms of [0, 5_000, 10_000])
    run.observe(ms, { f: 'usage', value: { peerBytesSent: { n1: ms * bytesPerMs }, diskBytes: {} } });
  expect(converges({ ...run.build(), plan: { ...run.plan, recoverWithinMs: 2_000 } })).toMatchObject({
    outcome,
  });
});

test('repeated pre-votes under one leader fail, unless the nodes were stalled', () => {
  const preVote: Call = { type: 'RequestVote', term: 2, lastLogIndex: 5, lastLogTerm: 1, preVote: true };
  const every = (ms: number) => [...rpcs(() => append(5), { success: true }), ...rpcs(() => preVote, {}, ms)];
  expect(check(written(quietRun()), every(4_000))).toMatchObject({ outcome: 'passed' });
  expect(check(written(quietRun()), every(400))).toMatchObject({
    evidence: [{ rule: 'election-timer-reset' }],
  });
  expect(check(written(quietRun(undefined, 200)), every(400))).toMatchObject({ outcome: 'inconclusive' });
});

test('without statuses, only the write is checked', () => {
  const run = new RunBuilder().allUp(0).phase(1, 'faults');
  run.step(1_000, 9_000, 'q', fault, { nodes: run.plan.nodes });
  expect(check(run)).toMatchObject({ outcome: 'failed' });
  expect(check(written(run))).toMatchObject({ outcome: 'passed', skipped: [{ name: 'converges/leader' }] });
});

test('a run without a quiet step does not list the property', () => {
  const { properties, skipped } = judge(new RunBuilder().allUp(0).build());
  expect([...properties, ...skipped].map(({ name }) => name)).not.toContain('converges');
});
