/** The search on real clusters of the reference node. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { mentioning } from '../../check/testdata/evidence.ts';
import { nodeSpec } from '../../cluster/node-spec.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import { scenarioPlan } from '../../formats/plan/scenario/scenario-file.ts';
import { buildNode } from '../../prepare/build-node.ts';
import { screenOf } from '../findings.ts';
import { ClusterPool } from '../pool/cluster-pool.ts';
import { runCopies } from '../pool/run-copies.ts';
import { exitCodeOf } from '../result.ts';
import { unshrunkScenario } from '../shrink/shrink-scenario.ts';
import { clusterPlans } from './cluster-plans.ts';
import { clusterSearcher } from './cluster-search.ts';
import { searchRuns } from './search-runs.ts';
import { nextInSequence, sequencePlan } from './sequence.ts';

const { signal } = new AbortController();
const folder = () => mkdtempDisposable(join(tmpdir(), 'search-test-'));
const base = generatePlan({ seed: 1, nodes: 1, durationMs: 1, kinds: [], rate: 1 });
const planOf = (text: string) => scenarioPlan(text, 'episode.scenario', base);

test('a search that is too short for its work is inconclusive, and names the flag', async () => {
  await using out = await folder();
  const node = await buildNode(nodeSpec({ cluster: 'process' }));
  const search = { ms: 500, hasCore: true };
  const result = await searchRuns(
    await clusterSearcher(node, { out: out.path, signal }, search),
    search,
    signal,
  );
  expect([exitCodeOf(result), screenOf(result)?.headline]).toEqual([
    3,
    expect.stringMatching(mentioning('--for')),
  ]);
  expect(result.work?.scenarios.ran).toBeLessThan(result.work?.scenarios.planned ?? 0);
});

test('a failure in the second episode of a cluster fails again from its saved scenario', async () => {
  await using out = await folder();
  const context = { out: out.path, signal };
  const node = await buildNode(nodeSpec({ cluster: 'process', mutant: 'forgets-log' }));
  const episodes = ['write x', 'write x\nkill all\nrestart\nread x'].map(planOf);
  const plan = sequencePlan(await clusterPlans(node.spec), 1, episodes[0]);
  using pool = new ClusterPool(node, context);
  const run = await pool.run(plan, signal, {
    hooks: {
      nextScenario() {
        const episode = episodes.shift();
        return Promise.resolve(episode && nextInSequence(plan, episode));
      },
    },
  });
  const { judgement } = (await run.report()).evidence;
  expect([judgement.exitCode, judgement.facts.plan.scenarios?.length]).toEqual([1, 2]);
  const saved = unshrunkScenario(judgement);
  const text = saved !== undefined && 'text' in saved ? saved.text : '';
  expect(text).toContain('read e2x');
  const again = await runCopies(node, context, { plan: planOf(text.replace(/^copies \d+/m, 'copies 2')) });
  expect(exitCodeOf(again)).toBe(1);
});
