/** Calls every public function and method with arguments that it must reject, and with some that it must accept. */
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { checkArguments } from './check-arguments.ts';
import * as testkit from './index.ts';
import { ScenarioResult } from './run-scenario.ts';
import { nodeSettings, scenario, specialFields } from './settings-schemas.ts';
import { simulatedCluster } from './testdata/simulated-cluster.ts';

/** The method's name, its arguments, and what the error must mention. */
type Row = [string, unknown[], RegExp];

const { minorityWrite } = testkit.scenarios;
const promise = Promise.resolve();

async function call(object: object, name: string, values: unknown[]): Promise<unknown> {
  return await (Reflect.get(object, name) as (...values: unknown[]) => unknown).apply(object, values);
}

async function expectRejected(object: object, ...[name, values, mention]: Row): Promise<void> {
  await expect(call(object, name, values)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringMatching(mention),
    stack: expect.stringMatching(/\n +at call .*arguments\.test\.ts/),
  });
}

describe.each<[string, unknown[]]>([
  ['startCluster', []],
  ['runScenario', [minorityWrite]],
  ['runPlan', ['plan.yaml']],
  ['runConformanceTests', []],
  ['verify', []],
  ['replayReproducer', ['bug.json']],
])('%s', (name, before) => {
  test.each<[unknown, RegExp]>([
    [{ cmd: './node' }, /'cmd'.*'command'/],
    [{ '--cmd': './node' }, /'command'/],
    [{ comand: './node' }, /'command'/],
    [{ mutnat: 'early-ack' }, /'mutant'/],
    [{ 'keep-going': true }, /'keepGoing'/],
    [{ expected_failures: 'known.yaml' }, /'expectedFailures'/],
    [{ colour: 'red' }, /'colour'.*command, /],
    [{ during: () => promise }, /'during'/],
    [{ command: undefined }, /command.*undefined/],
    [{ image: undefined, mutant: undefined }, /image.*undefined/],
    [{ folder: undefined, reference: false, mutant: '' }, /folder.*undefined/],
    [{ command: '' }, /command/],
    [{ command: [] }, /command/],
    [{ command: ['node', undefined] }, /command/],
    [{ command: null }, /command/],
    [{ nodes: '3' }, /nodes.*number.*'3'/],
    [{ nodes: 0 }, /nodes.*1/],
    [{ seed: 1.5 }, /seed.*integer/],
    [{ keepGoing: 'false' }, /keepGoing.*boolean/],
    [{ cluster: 'processes' }, /cluster.*'process'/],
    [{ env: ['A=1'] }, /env/],
    [{ env: { A: {} } }, /env\.A/],
    ['./node', /settings.*object/],
    [null, /settings.*null/],
    [promise, /await/],
    [new Map([['command', './node']]), /Map/],
  ])('rejects the settings %p', (settings, mention) =>
    expectRejected(testkit, name, [...before, settings], mention),
  );

  test('rejects a surplus argument', () => expectRejected(testkit, name, [...before, {}, 'more'], /'more'/));
});

test.each<Row>([
  ['runScenario', ['minorityWrite'], /scenario.*'minorityWrite'/],
  ['runScenario', [undefined], /scenario.*undefined/],
  ['runScenario', [{ ...minorityWrite, feature: ['snapshot'] }], /'features'/],
  ['runScenario', [{ ...minorityWrite, features: ['snapshots'] }], /'snapshot'/],
  ['runPlan', [{ command: './node' }], /file/],
  ['replayReproducer', [], /file/],
  ['runConformanceTests', [{ only: 5.4 }], /only.*string/],
  ['verify', [{ stage: ['api', 'conformace'] }], /'conformance'\?/],
  ['verify', [{ only: '5.4' }], /'only'/],
  ['startCluster', [{ stage: 'api' }], /'stage'/],
  ['runWorkload', [promise], /await/],
  ['assertLinearizable', [promise], /await/],
  ['assertOneLeaderPerTerm', [[]], /history/],
  ['assertPassed', [{ outcome: 'passed' }], /result/],
])('%s rejects %p', (...row) => expectRejected(testkit, ...row));

describe('with a running cluster,', () => {
  const latency = { kind: 'latency', target: 'all', latencyMs: 5, jitterMs: 1 };

  test.each<Row>([
    ['partition', [['n1'], ['n2']], /others/],
    ['partition', ['n1', 'n2'], /others/],
    ['partition', ['n1', { other: 'n2' }], /'others'/],
    ['partition', ['n1', { others: ['n9'] }], /n1, n2, n3.*n9/],
    ['partition', ['n1', { cut: 'blackhole' }], /'black-hole'/],
    ['partition', ['n1', { direction: 'out' }], /'outbound'/],
    ['partition', [[['n1'], ['n2']]], /target/],
    ['kill', ['n1', 'n2'], /surplus.*'n2'/],
    ['kill', [], /target.*undefined/],
    ['kill', [[]], /target/],
    ['kill', [['n1', undefined]], /target/],
    ['kill', [promise], /await/],
    ['kill', ['followers'], /'followers:1'/],
    ['cutPower', [1], /target/],
    ['pause', ['n1', 500], /surplus.*500/],
    ['changeMembers', ['delete', 'n1'], /remove/],
    ['injectFault', [{ ...latency, latency: 5 }], /'latencyMs'/],
    ['injectFault', [{ ...latency, latencyMs: '5' }], /latencyMs.*number/],
    ['injectFault', [{ ...latency, target: 'n9' }], /n9/],
    ['injectFault', [{ kind: 'powercut', target: 'n1' }], /'power-cut'/],
    ['injectFault', [{ kind: 'packet-loss' }], /TCP/],
    ['injectFault', [], /fault/],
    ['heal', ['n1'], /surplus/],
    ['restart', [['n1']], /node/],
    ['resume', ['n9'], /n9/],
    ['leader', ['n1'], /except/],
    ['leader', [{ except: ['n1'] }], /except/],
    ['leader', [{ exclude: 'n1' }], /'except'/],
    ['writeAtLeader', ['x', 'value'], /options/],
    ['client', ['leader'], /n1, n2, n3/],
    ['client', ['n1', { timeout: 5 }], /'timeoutMs'/],
    ['address', [], /node/],
    ['status', ['n9'], /n9/],
    ['output', [0], /node/],
    ['bytesSent', ['n1', 'n2'], /surplus/],
    ['waitFor', [() => true], /condition/],
    ['waitFor', ['it', () => true, 500], /timeoutMs/],
    ['sleep', ['500'], /ms/],
    ['sleep', [NaN], /ms/],
    ['history', [{ heal: false }], /surplus/],
    ['stop', ['n1'], /kill/],
  ])('%s rejects %p', async (...row) => {
    await using cluster = await simulatedCluster();
    await expectRejected(cluster, ...row);
  });

  test.each<Row>([
    ['read', ['x', { stale: true }], /surplus/],
    ['write', ['x'], /value/],
    ['cas', ['x', '1'], /to/],
  ])('a client’s %s rejects %p', async (...row) => {
    await using cluster = await simulatedCluster();
    await expectRejected(cluster.client('n1'), ...row);
  });

  test.each<[unknown, RegExp]>([
    [{ duration: 5 }, /'durationMs'/],
    [{ rate: '20' }, /rate/],
    [{ during: promise }, /during.*function/],
    [{ mutant: 'early-ack' }, /'mutant'/],
    [() => promise, /settings/],
  ])('runWorkload rejects %p', async (settings, mention) => {
    await using cluster = await simulatedCluster();
    await expectRejected(testkit, 'runWorkload', [cluster, settings], mention);
  });

  test('lift rejects an argument', async () => {
    await using cluster = await simulatedCluster();
    await expectRejected(await cluster.kill(['n1', 'n2']), 'lift', ['n1'], /surplus/);
  });

  test('a method can be a callback', async () => {
    await using cluster = await simulatedCluster();
    // oxlint-disable-next-line typescript/unbound-method -- the cluster binds its methods
    const { kill, stop } = cluster;
    const faults = await Promise.all(['n1', 'n2'].map(kill));
    expect(faults.map(({ nodes }) => nodes)).toEqual([['n1'], ['n2']]);
    await Reflect.apply(stop, undefined, [{ name: 'the context of a hook' }]);
    await expect(cluster.heal()).rejects.toMatchObject({ code: 'interrupted' });
  });
});

describe('with a history,', () => {
  let cluster: testkit.TestCluster;
  let history: testkit.RunHistory;
  beforeAll(async () => {
    cluster = await simulatedCluster();
    await cluster.writeAtLeader('x');
    history = await cluster.history();
  });
  afterAll(() => cluster.stop());

  test.each<Row>([
    ['assertRecoversWithin', [], /ms.*undefined/],
    ['assertRecoversWithin', ['3s'], /ms.*'3s'/],
    ['assertLinearizable', ['x'], /surplus/],
    ['assertPassed', [], /result/],
  ])('%s rejects %p', (name, values, mention) =>
    expectRejected(testkit, name, [history, ...values], mention),
  );

  test.each<Row>([
    ['toRecoverWithin', [], /ms.*undefined/],
    ['toBeLinearizable', [false], /surplus/],
    ['toHaveOneLeaderPerTerm', [2], /surplus/],
    ['toPassVerification', [], /verify/],
    ['toPassScenario', [], /runScenario/],
    ['toPassConformanceTests', [], /runConformanceTests/],
    ['toPassReproducer', [], /replayReproducer/],
  ])('%s rejects %p', (name, values, mention) =>
    expectRejected(testkit.matchers, name, [history, ...values], mention),
  );

  test('property rejects an unknown name', () =>
    expectRejected(history, 'property', ['linearisable'], /'linearizable'\?/));

  test('an assertion can be a callback', () => {
    expect(() => [history].forEach(testkit.assertLinearizable)).not.toThrow();
    expect(() => new Set([new ScenarioResult('passed', '')]).forEach(testkit.assertPassed)).not.toThrow();
  });
});

test.each<unknown>([
  undefined,
  { command: './node', nodes: 5, spares: 1, seed: 1, out: 'runs', keepGoing: true, only: '5.4', rate: 20 },
  { mutant: undefined, adapter: undefined },
  { command: undefined, mutant: 'early-ack' },
  { command: undefined, image: 'node:1' },
  { command: ['node', ''], env: process.env, adapter: 'etcd' },
])('the settings of a released version are valid (%#)', (settings) => {
  expect(nodeSettings(specialFields).safeParse(settings).error).toBeUndefined();
});

test.each([{}, { stage: 'api' }, { stage: ['api', 'conformance'] }])('verify accepts %p', (settings) =>
  // The unknown mutant ends the call after its arguments have been checked.
  expect(call(testkit, 'verify', [{ ...settings, mutant: 'gremlin' }])).rejects.toThrow('"gremlin"'),
);

test('a scenario may have fields of its own', () => {
  expect(scenario.safeParse({ ...minorityWrite, description: 'mine' }).error).toBeUndefined();
});

test('a setting of another function causes one warning', () => {
  using write = jest.spyOn(process.stderr, 'write').mockReturnValue(true);
  const signature = { parameters: { settings: nodeSettings(specialFields) }, ignores: ['rate'], example: '' };
  for (const settings of [{ nodes: 3 }, { rate: 1 }, { rate: 2 }]) checkArguments('f', signature, [settings]);
  expect(write.mock.calls).toEqual([[expect.stringContaining('rate')]]);
});
