/** Drives the starters as the page does, but with the worker's side in this thread. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { labRoot } from '../../../../support/lab-root.ts';
import { buildGuest, edited, lineOf, writeSolution } from '../../../tutorial/testing/solution.ts';
import { defaultSetup, inNs, nodeNames } from '../setup.ts';
import { NodeWorker } from './node-worker.ts';
import { RemoteExperiment } from './remote-experiment.ts';
import {
  workers,
  newFolder,
  sourceAt,
  startWorker,
  open,
  wait,
  nodesOf,
  leadersOf,
  testRandomActions,
} from './testdata/remote-experiment-tests.ts';
import { readSteps } from '../../../tutorial/steps.ts';
import { sampled, runsAll } from '../../../../support/testing/sampled.ts';

const starter = await readFile(join(labRoot, 'examples/starters/typescript/raft.ts'), 'utf8');

test('the bare starter runs, with an unknown vote and log', async () => {
  const experiment = await open(starter);
  await wait(experiment, 50, { do: 'write', node: 'n1', key: 'x', value: 'v1' });
  for (const node of nodesOf(experiment))
    expect(node).toMatchObject({
      state: 'up',
      role: 'follower',
      unknown: ['votedFor', 'commitIndex', 'lastIndex'],
    });
  expect(experiment.history.map(({ type }) => type)).toEqual(['invoke', 'fail']);
  expect(experiment).toMatchObject({ problems: [], alerts: { rule: undefined, client: undefined } });
});

test.each(['typescript', 'python'])('%s shows its votes, logs, registers and timers', async (language) => {
  const folder = await newFolder();
  const { source } = await writeSolution(language, folder, '2.6');
  const experiment = await open(language === 'python' ? (await buildGuest(folder)).program : source, '2.6');
  const [leader = ''] = leadersOf(experiment);
  await wait(experiment, 300, { do: 'write', node: leader, key: 'x', value: 'v1' });
  for (const node of nodesOf(experiment)) {
    expect(node).toMatchObject({ leader, commitIndex: 2, registers: new Map([['x', 'v1']]) });
    expect(node.entries).toMatchObject([
      { index: 1, says: 'no-op' },
      { index: 2, says: expect.stringContaining('v1') },
    ]);
    if (node.id === leader) expect(node).toMatchObject({ votes: expect.arrayContaining([leader]) });
    else expect(node.timer?.endNs).toBeGreaterThan(experiment.nowNs);
  }
});

test('the fields, the log and the timer are shown whatever their names', async () => {
  const source = (await sourceAt('2.6'))
    .replaceAll('votedFor', 'choice')
    .replaceAll('electionAt', 'due')
    .replaceAll(/(this\.|^ {2})log\b/gm, '$1history');
  const experiment = await open(source);
  for (const node of nodesOf(experiment))
    expect(node).toMatchObject({
      fields: { choice: expect.stringMatching(/n\d/) },
      entries: [{ index: 1 }],
      timer: { endNs: expect.any(Number) },
    });
});

test('steps through single messages, and a fork repeats the run up to its time', async () => {
  const experiment = await open(await sourceAt('1.4'), '1.4');
  const [first = ''] = leadersOf(experiment);
  await wait(experiment, 2_000, { do: 'isolate', node: first });
  expect(leadersOf(experiment)).toHaveLength(2);
  const { moments, nowNs, digest } = experiment;
  const { transmissions } = moments.between(0, nowNs);
  const stops = new Set<number>();
  for (let atNs = moments.next(0); atNs !== undefined; atNs = moments.next(atNs)) stops.add(atNs);
  const ended = transmissions.filter(({ delivery }) => delivery !== 'under way');
  expect(ended.filter(({ endNs = 0 }) => !stops.has(endNs))).toEqual([]);
  const afterCut = ended.filter(({ from, sentNs }) => from === first && sentNs > inNs(1_500));
  expect(new Set(afterCut.map(({ delivery }) => delivery))).toEqual(new Set(['lost']));

  expect((await experiment.fork(nowNs)).digest).toBe(digest);
  const earlier = await experiment.fork(inNs(1_400));
  await wait(earlier, 2_000);
  expect(leadersOf(earlier)).toEqual([first]);
});

test('a step ends exactly at the next message, and changes nothing in the run', async () => {
  const experiment = await open(await sourceAt('1.4'));
  for (let steps = 0; steps < 20; steps += 1) {
    const fromNs = experiment.nowNs;
    await experiment.runTo(fromNs + inNs(1_000), true);
    expect(experiment.moments.next(fromNs)).toBe(experiment.nowNs);
    if (steps === 10) await wait(experiment, 0, { do: 'kill', node: leadersOf(experiment)[0] ?? '' });
  }
  expect((await experiment.fork(experiment.nowNs)).digest).toBe(experiment.digest);
});

test('an exception has its line, prints have their node, and the node can be started again', async () => {
  const failing = "console.log('got', key); throw new RangeError('no reads');";
  const source = (await sourceAt('1.4')).replace(/onRead\(.*\{/, `$& ${failing}`);
  const experiment = await open(source);
  await wait(experiment, 50, { do: 'read', node: 'n2', key: 'x' });
  const location = { file: 'raft.ts', line: lineOf(source, failing) };
  expect(experiment.problems).toMatchObject([
    { kind: 'crash', node: 'n2', message: 'RangeError: no reads', location },
  ]);
  expect(experiment.prints[0]).toMatchObject({ node: 'n2', text: 'got x' });
  expect(nodesOf(experiment)[1]?.state).toBe('down');
  await wait(experiment, 100, { do: 'start', node: 'n2' });
  expect(nodesOf(experiment)[1]?.state).toBe('up');
});

test.each([
  ['a syntax error', 'let = = 1;'],
  ['an endless loop', 'while (true) {}'],
  ['the real clock', 'Date.now();'],
])('%s stops the experiment, and has its line', async (_, code) => {
  const source = edited(starter, 'tick(): void {}', `tick(): void { ${code} }`);
  const problems = [{ kind: 'stopped', location: { line: lineOf(source, code) } }];
  expect(await open(source)).toMatchObject({ hasStopped: true, problems });
});

test('a worker that does not respond is terminated, and a fork gets a new one', async () => {
  const ports: ReturnType<typeof startWorker>[] = [];
  let terminated = 0;
  const start = () => {
    const port = startWorker();
    ports.push(port);
    return Object.assign(port, { terminate: () => (terminated += 1) });
  };
  const limitsMs = { load: 600_000, run: 600_000 };
  const worker = new NodeWorker({ code: starter, startWorker: start }, limitsMs);
  workers.push(worker);
  const experiment = new RemoteExperiment(worker, defaultSetup);
  await wait(experiment, 100);
  ports[0]?.close();
  limitsMs.run = 1;
  await wait(experiment, 100);
  expect(experiment).toMatchObject({ hasStopped: true, problems: [{ kind: 'stuck' }] });
  expect(terminated).toBe(1);
  limitsMs.run = 600_000;
  expect(await experiment.fork(inNs(50))).toMatchObject({ hasStopped: false, nowNs: inNs(50) });
  ports[1]?.close();
});

test.each([
  ['2.6', undefined],
  ['2.5', '2.6'],
])('after step %s, an early commit is a violation, or excused until %s', async (passedStep, untilStep) => {
  const source = edited(await sourceAt('2.6'), 'this.isQuorum(holders) && ', '');
  const experiment = await open(source, passedStep);
  const [leader = ''] = leadersOf(experiment);
  await wait(
    experiment,
    600,
    { do: 'isolate', node: leader },
    { do: 'write', node: leader, key: 'x', value: 'v1' },
  );
  expect(experiment.alerts.rule).toMatchObject({ ruleName: 'committed-on-quorum' });
  expect(experiment.alerts.rule?.untilStep).toBe(untilStep);
  expect(experiment.moments.marks).toMatchObject([{ node: leader, kind: 'rule' }]);
});

test('what a node forgets in a restart, and a stale read, are excused until their labs', async () => {
  const experiment = await open(await sourceAt('2.6'), '2.6');
  const [leader = ''] = leadersOf(experiment);
  await wait(experiment, 300, { do: 'write', node: leader, key: 'x', value: 'v1' });
  await wait(experiment, 10, ...nodeNames.map((node) => ({ do: 'kill', node }) as const));
  await wait(experiment, 2_000, ...nodeNames.map((node) => ({ do: 'start', node }) as const));
  await wait(experiment, 100, { do: 'read', node: leadersOf(experiment)[0] ?? '', key: 'x' });
  expect(experiment.alerts).toMatchObject({ rule: { untilStep: '3.4' }, client: { untilStep: '4.4' } });
});

test('votes that the monitor cannot read are reported, and do not accuse the leader', async () => {
  const experiment = await open(edited(await sourceAt('1.4'), 'lastLogIndex: 0,', ''), '1.4');
  expect(leadersOf(experiment)).toHaveLength(1);
  expect(experiment).toMatchObject({ isUnchecked: true, problems: [{ kind: 'invalidMessage' }] });
  expect(experiment.alerts.rule).toBeUndefined();
});

const stepIds = (await readSteps()).map(({ id }) => id);
testRandomActions(
  sampled(stepIds, (id) => ['1.1', '2.3', '6.5'].includes(id)),
  runsAll ? 4 : 1,
);
