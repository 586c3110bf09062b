/** Clusters of real processes that a test controls directly, and the files that their runs write. */
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { selectDisks } from '../hosts/testdata/select-disks.ts';
import { readPlan } from '../formats/plan/read-plan.ts';
import { runPlan, runWorkload, startCluster } from './index.ts';

const singleNodeScript = join(import.meta.dirname, '../cli/testdata/single-node.mjs');

let out: string;
beforeAll(async () => {
  out = await mkdtemp(join(tmpdir(), 'raft-lab-jest-'));
});
afterAll(() => rm(out, { recursive: true, force: true }));

/** Settings for a single node without consensus. `bug` selects one of its deliberate bugs. */
const singleNode = (bug?: string) => ({
  nodes: 1,
  command: [process.execPath, singleNodeScript] as const,
  out,
  seed: 1,
  ...(bug === undefined ? {} : { env: { SINGLE_NODE_BUG: bug } }),
});

/** Matches a usage error whose message matches `data`. */
const usageError = (data: RegExp) => ({ code: 'usage', message: expect.stringMatching(data) });

describe('a manually controlled cluster', () => {
  test('cuts the power', async () => {
    await using cluster = await startCluster(singleNode());
    expect(await cluster.cutPower('all')).toMatchObject({ nodes: ['n1'] });
  });

  test('rejects a power cut with the reason if it has no disks', async () => {
    using _disks = selectDisks('none');
    await using cluster = await startCluster(singleNode());
    await expect(cluster.cutPower('all')).rejects.toMatchObject({
      code: 'environment',
      message: expect.stringContaining('RAFT_LAB_DISKS'),
    });
  });

  test('records its faults in the history, and stores them as a plan', async () => {
    await using cluster = await startCluster({ nodes: 3, cluster: 'process', out, seed: 3 });
    expect(cluster.nodes).toEqual(['n1', 'n2', 'n3']);
    const targets: string[] = [];
    const history = await runWorkload(cluster, {
      rate: 60,
      async during() {
        const cut = await cluster.partition('leader', { cut: 'hold' });
        targets.push(...cut.nodes);
        targets.push(await cluster.leader({ except: cut.nodes[0] }));
        await cluster.heal();
        const killed = await cluster.kill('followers:1');
        targets.push(...killed.nodes);
        await expect(cluster.kill(killed.nodes)).rejects.toThrow(new RegExp(`kill.*${killed.nodes.join()}`));
        await expect(cluster.restart('n9')).rejects.toMatchObject(usageError(/n9/));
        await cluster.restart(killed.nodes[0]);
        await cluster.pause('n1');
        await cluster.sleep(200);
        await cluster.resume();
        // This fault is never lifted explicitly. It must be lifted automatically when the workload ends.
        await cluster.injectFault({ kind: 'latency', target: 'all', latencyMs: 5, jitterMs: 1 });
        await cluster.sleep(200);
      },
    });
    expect(history).toBeLinearizable();
    expect(history).toHaveOneLeaderPerTerm();
    expect(history).toRecoverWithin(10_000);
    const steps = history.history.flatMap((event) =>
      event.process === 'nemesis' && event.value.stage === 'over' ? [event.value] : [],
    );
    expect(steps.map(({ fault }) => fault.kind).sort()).toEqual(['kill', 'latency', 'partition', 'pause']);
    expect(steps.find(({ fault }) => fault.kind === 'partition')?.nodes).toEqual([targets[0]]);
    expect(targets[1]).not.toBe(targets[0]);

    const text = await readFile(join(history.directory, 'plan.json'), 'utf8');
    const plan = readPlan(text, 'plan.json', history.plan);
    expect(plan.schedule.map(({ fault: { kind, target } }) => `${kind} ${target}`)).toEqual([
      'partition leader',
      'kill followers:1',
      'pause n1',
      'latency all',
    ]);
    await expect(runWorkload(cluster)).rejects.toMatchObject(usageError(/startCluster/));
    await expect(cluster.kill('n1')).rejects.toMatchObject({ code: 'interrupted' });
  });

  test('can be stopped twice, and rejects faults afterwards', async () => {
    const cluster = await startCluster(singleNode());
    expect(await cluster.leader()).toBe('n1');
    await cluster.stop();
    await cluster.stop();
    await expect(cluster.kill('n1')).rejects.toMatchObject({ code: 'interrupted' });
  });

  test('changes its members', async () => {
    await using cluster = await startCluster({ nodes: 3, spares: 1, cluster: 'process', out, seed: 4 });
    const history = await runWorkload(cluster, {
      rate: 60,
      async during() {
        expect((await cluster.changeMembers('add')).nodes).toEqual(['n4']);
        await cluster.changeMembers('remove', 'leader');
        await cluster.leader();
      },
    });
    expect(history).toBeLinearizable();
    expect(history.property('membership')).toMatchObject({ verdict: 'pass' });
    const changes = history.history.filter(
      (event) => event.process === 'operator' && event.f === 'change-membership' && event.type === 'ok',
    );
    expect(changes).toHaveLength(2);
  });

  test.each<[string, Parameters<typeof startCluster>[0], RegExp]>([
    ['two nodes under test', { command: 'a', mutant: 'b' }, /mutant.*command/],
    ['a command in containers without an image', { command: 'a', cluster: 'docker' }, /command.*image/],
    ['an image in the process cluster', { image: 'a', cluster: 'process' }, /image.*cluster/],
    ['an unknown mutant', { mutant: 'gremlin', cluster: 'process' }, /"gremlin"/],
  ])('rejects %s', async (_name, settings, data) => {
    await expect(startCluster({ out, ...settings })).rejects.toMatchObject(usageError(data));
  });

  test('rejects invalid faults', async () => {
    await using cluster = await startCluster(singleNode());
    await expect(cluster.partition('n1')).rejects.toMatchObject(usageError(/partition/));
    await expect(cluster.kill('n7')).rejects.toMatchObject(usageError(/n7.*n1/));
    await expect(cluster.kill('leader!')).rejects.toMatchObject(usageError(/followers:1/));
  });
});

describe('a faulty node', () => {
  test('that does not start rejects with its exit code, its output and the report', async () => {
    const starting = startCluster(singleNode('exits-at-once'));
    const output = 'cannot find my configuration';
    await expect(starting).rejects.toThrow(new RegExp(`${output}.*n1.*code\\s+3\\b.*report\\.html`, 's'));
  });

  test('stops the run and the test body at the first violation', async () => {
    await using cluster = await startCluster(singleNode('reads-are-stale'));
    let finished = false;
    const history = await runWorkload(cluster, {
      async during() {
        // Longer than any test timeout: only the violation can end this sleep.
        await cluster.sleep(600_000);
        finished = true;
      },
    });
    expect(finished).toBe(false);
    expect(history.verdict).toBe('fail');
    expect(history.property('linearizable')?.verdict).toBe('fail');
    expect(() => expect(history).toBeLinearizable()).toThrow(/\bx\d/);
  });

  test('that crashes makes the matcher fail as inconclusive, also under .not', async () => {
    await using cluster = await startCluster(singleNode('dies-under-load'));
    const history = await runWorkload(cluster, { durationMs: 20_000 });
    expect(() => expect(history).toBeLinearizable()).toThrow(/inconclusive: [^]*code 7\b/);
    expect(() => expect(history).not.toBeLinearizable()).toThrow(/inconclusive: [^]*code 7\b/);
  });
});

describe('a test', () => {
  test('that throws during its workload fails with its own error', async () => {
    await using cluster = await startCluster(singleNode());
    const error = new Error('from the test');
    await expect(runWorkload(cluster, { during: () => Promise.reject(error) })).rejects.toBe(error);
  });

  test('whose timeout is shorter than its workload gets an error with the timeout to set', async () => {
    await using cluster = await startCluster(singleNode());
    const run = runWorkload(cluster, { durationMs: 60_000 });
    await expect(run).rejects.toMatchObject(usageError(/20 s.*60 s.*test\(name, fn, 120000\)/));
  }, 20_000);

  test('that is about to time out gets an explanation before Jest aborts it', async () => {
    await using cluster = await startCluster(singleNode());
    const run = runWorkload(cluster, { during: () => cluster.sleep(600_000) });
    await expect(run).rejects.toMatchObject(usageError(/20 s.*test\(name, fn, 60000\)/));
  }, 20_000);
});

test('runPlan runs a plan file, and rejects a missing one', async () => {
  await expect(runPlan('nowhere.yaml')).rejects.toMatchObject(usageError(/nowhere\.yaml/));
  const plan = join(import.meta.dirname, 'testdata/pause.yaml');
  const history = await runPlan(plan, singleNode());
  expect(history.judgement.coverage).toContainEqual({ name: 'fault:pause', needed: 1, seen: 1 });
  expect(history).toBeLinearizable();
  expect(history.verdict).toBe('pass');
});
