/** Tests how a run confirms a stall. The reference node runs in virtual time, and its responses are altered. */
import { expect, test } from '@jest/globals';
import type { EndpointRequest, EndpointResponse } from '../../adapters/endpoint.ts';
import { judge } from '../../check/verdict.ts';
import type { HistoryEvent, Status } from '../../formats/history/history.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { scenarioPlan } from '../../formats/plan/scenario/scenario-file.ts';
import { run } from '../../run/run.ts';
import { referenceCluster } from '../reference/reference-program.ts';
import { realConditions } from '../world/conditions.ts';
import { simClusterOptions } from '../world/cluster-options.ts';
import { excusingPauses } from '../../formats/plan/generate/plan-shape.ts';
import { contractGuarantees, raftGuarantees } from '../../formats/history/guarantees.ts';

const base = generatePlan({ seed: 1, nodes: 3, durationMs: 1_000, kinds: [], rate: 20 });
const error = { status: 500, body: '' };

/** Returns what replaces the response, given the latest event of each kind. */
type Alter = (
  request: EndpointRequest,
  body: string,
  latest: Map<string, HistoryEvent>,
) => Partial<EndpointResponse> | false;

async function play(text: string, alter: Alter, traits = {}, from = base) {
  const plan = scenarioPlan(text, 'a.scenario', from);
  await using cluster = Object.assign(referenceCluster({ ...plan, conditions: realConditions }), traits);
  const latest = new Map<string, HistoryEvent>();
  const endpoint = cluster.endpoint.bind(cluster);
  cluster.endpoint = (node, via) => ({
    async send(request) {
      const response = await endpoint(node, via).send(request);
      return { ...response, ...alter(request, response.body, latest) };
    },
  });
  const { history } = await run({
    plan,
    createCluster: () => Promise.resolve(cluster),
    clusterOptions: simClusterOptions,
    openHistory: () => ({ append: () => undefined, close: () => Promise.resolve() }),
    signal: new AbortController().signal,
    virtualClock: cluster.clock,
    stopsAtStall: true,
    onEvent: (event) => latest.set(event.f, event),
  });
  const { verdict, properties } = judge({ plan, history });
  const failed = properties.filter((each) => each.outcome === 'failed').map(({ name }) => name);
  return { verdict, failed, latest, history };
}

const isOperation = ({ path }: EndpointRequest): boolean => path.startsWith('/registers');

test.each([
  ['while it is connected', 'sleep 20s'],
  ['at the end of its scenario', ''],
])('a learner that never catches up fails %s', async (_, rest) => {
  const { failed } = await play(`write x\nlet a = spare\nadd-learner a\n${rest}`, ({ path }, body) => {
    const status = path === '/status' ? (JSON.parse(body) as Status) : undefined;
    return (
      status?.id === 'n4' && { body: JSON.stringify({ ...status, appliedIndex: 0, appliedHash: undefined }) }
    );
  });
  expect(failed).toEqual(['converges']);
});

test("a store's stall ends the run within 30 s, and its fault stays until then", async () => {
  const { failed, history } = await play(
    'isolate leader\nsleep 4s\nheal\nsleep 60s',
    (request, _, latest) => isOperation(request) && latest.has('partition') && error,
    { guarantees: raftGuarantees },
  );
  const [begins = 0, , ends = 0] = history.filter(({ f }) => f === 'partition').map(({ time }) => time);
  expect(failed).toEqual(['available']);
  expect(ends - begins).toBeGreaterThan(20e9);
  expect((history.at(-1)?.time ?? Infinity) - begins).toBeLessThan(30e9);
});

test('a cluster that serves again once the load is gone passes', async () => {
  const { verdict, latest } = await play(
    'isolate leader\nsleep 8s',
    (request, _, seen) =>
      isOperation(request) && seen.has('partition') && !seen.has('progress-check') && error,
  );
  expect(verdict).toBe('pass');
  expect(latest.get('progress-check')).toMatchObject({ value: { property: 'available', stage: 'ends' } });
});

test('one key that cannot be read without a voter fails', async () => {
  const { failed } = await play(
    'write lost',
    ({ path }, _, latest) => path === '/registers/lost' && latest.has('cut-off') && error,
  );
  expect(failed).toEqual(['every-voter-counts']);
});

test('a write without a majority is not reached, and no stall', async () => {
  const { verdict, latest } = await play('kill followers\nwrite x', () => false);
  expect(verdict).toBe('undecided');
  expect(latest.has('progress-check')).toBe(false);
});

const declared = { guarantees: { ...contractGuarantees, survivesPartialPartitions: true } };
const refusesUnderFaults: Alter = (request, _, latest) =>
  isOperation(request) &&
  latest
    .values()
    .some((event) => event.process === 'nemesis' && event.f !== 'rest' && event.value.stage === 'in-force') &&
  error;

/** The hub is down while the leaves are separated, so no node leads when it returns. */
const star = (meanwhile = ''): string => `
  nodes 5
  stop-clients
  converge
  sleep 1 timeout
  let hub = follower
  let a = leader
  let b = follower
  let c = follower
  let d = follower
  kill hub
  ${meanwhile}
  isolate a from b c d
  isolate b from c d
  isolate c from d
  sleep 3 timeouts
  restart hub
  try wait progress`;

test('a star must serve, unless its hub is behind', async () => {
  const [served, behind] = [
    await play(star(), () => false, declared),
    await play(star('write x'), () => false, declared),
  ];
  expect([served.verdict, served.latest.has('progress-check')]).toEqual(['pass', true]);
  expect([behind.verdict, behind.latest.has('progress-check')]).toEqual(['pass', false]);
  expect((await play(star(), refusesUnderFaults, declared)).failed).toEqual(['available']);
});

test('an outage under a bridge fails only nodes that claim to survive it, and costs the others no time unasked', async () => {
  const bridge = 'write x\nisolate n1 from n2\nsleep 6s';
  expect((await play(bridge, refusesUnderFaults, declared)).failed).toEqual(['available']);
  expect((await play(bridge, refusesUnderFaults)).latest.has('progress-check')).toBe(false);
  const { verdict, latest } = await play(`${bridge}\nwait progress`, refusesUnderFaults);
  expect([verdict, latest.has('progress-check')]).toEqual(['pass', true]);
});

test('a wiped node that stays empty has not stalled, but converge does not succeed', async () => {
  const staysEmpty: Alter = ({ path }, body, latest) => {
    if (path !== '/status' || !latest.has('damaged') || !body.includes('"id":"n1"')) return false;
    const indexes = {
      appliedIndex: 0,
      commitIndex: 0,
      lastLogIndex: 0,
      snapshotIndex: 0,
      appliedHash: undefined,
    };
    return { body: JSON.stringify({ ...(JSON.parse(body) as Status), ...indexes }) };
  };
  const { failed, verdict, latest } = await play('write x\nwipe n1\nrestart\nconverge', staysEmpty);
  expect(failed).toEqual([]);
  expect([verdict, latest.get('scenario')?.value]).toMatchObject(['undecided', { stage: 'missed', line: 4 }]);
});

test.each([
  ['n1', { stage: 'missed', reason: expect.stringContaining('why') }],
  ['n2', { stage: 'reached' }],
])('if the adapter needs %s, the removal of n1 ends as %j', async (node, outcome) => {
  const memberLimits = { rejoins: true, needed: new Map([[node, 'why']]), mayJoin: () => true };
  const { latest } = await play('write x\nremove n1', () => false, { memberLimits });
  expect(latest.get('scenario')?.value).toMatchObject(outcome);
});

test('a paused node counts as absent', async () => {
  const text = 'pause leader\nwait progress';
  expect((await play(text, () => false)).verdict).toBe('pass');
  expect((await play(text, refusesUnderFaults)).failed).toEqual(['available']);
});

test('a stall during a pause fails without a line that asks, except in the plan of a rubric', async () => {
  const text = 'write x\npause leader\nsleep 30s';
  expect((await play(text, () => false)).verdict).toBe('pass');
  expect((await play(text, refusesUnderFaults)).failed).toEqual(['available']);
  expect((await play(text, refusesUnderFaults, {}, excusingPauses(base))).failed).toEqual([]);
});

test.each(['hold connection from leader\nheal', 'wait traffic to n1', 'wait all prints new'])(
  '%j is not observed in the simulator',
  async (text) => {
    const { latest } = await play(text, () => false);
    expect(latest.get('scenario')).toMatchObject({ value: { stage: 'unconfirmed', line: 1 } });
  },
);

test('a progress check overwrites no key of the workload', async () => {
  const { history, verdict } = await play('wait progress', () => false);
  const probes = history.filter(
    ({ f, value }) => f === 'write' && JSON.stringify(value).startsWith('"progress-'),
  );
  expect(verdict).toBe('pass');
  expect(probes[0]).toMatchObject({ key: 'raft-lab-progress' });
});

test('without a majority, a write ends at its limit, and optional lines wait for a leader only once', async () => {
  const lines = [
    'kill all',
    'try write x within 700ms',
    'try let a = leader',
    'try let b = leader',
    'restart',
  ];
  const { history } = await play(lines.join('\n'), () => false);
  const times = history.filter(({ f }) => f === 'scenario').map(({ time }) => time / 1e8);
  expect([1, 2, 3].map((at) => Math.round((times[at + 1] ?? 0) - (times[at] ?? 0)))).toEqual([7, 50, 0]);
});

test.each([
  ['once', false],
  ['', true],
])('"transfer a %s" is repeated after a refusal: %s', async (suffix, isRepeated) => {
  const { history } = await play(
    `let a = follower\nkill a\ntry transfer a ${suffix}\ntry wait done`,
    ({ path }) => path === '/leader' && { status: 503, body: '{"type":"not-leader"}' },
  );
  const sent = history.filter(
    (event) => event.f === 'transfer-leadership' && event.type === 'invoke' && event.value.step === 's2',
  );
  expect(Math.min(sent.length, 2)).toBe(isRepeated ? 2 : 1);
});

test("a line outwaits a slow store's responses that take longer than the timeout of a request", async () => {
  const times = { heartbeatMs: 1_000, electionMs: [8_000, 10_000] as [number, number] };
  const slow = generatePlan({ seed: 1, nodes: 3, durationMs: 1_000, kinds: [], rate: 1, times });
  const isTooShort = ({ path, timeoutMs }: EndpointRequest) => path.endsWith('/far') && timeoutMs < 5_000;
  const { history } = await play('write far', (request) => isTooShort(request) && error, {}, slow);
  expect(history.findLast(({ f }) => f === 'scenario')?.value).toMatchObject({ stage: 'reached' });
});
