/** A cluster that cannot be removed costs a warning, and never the verdict. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { nodeSpec } from '../cluster/node-spec.ts';
import { nodesStart } from '../conformance/api/checks/start.ts';
import { selectCases } from '../conformance/cases/all-cases.ts';
import { generatePlan } from '../formats/plan/generate/generate-plan.ts';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import { buildNode } from '../prepare/build-node.ts';
import { LabError } from '../support/lab-error.ts';
import { apiStage } from '../conformance/api/api-stage.ts';
import { clusterStage } from './cluster/cluster-stage.ts';
import { conformanceStage } from '../conformance/stages/conformance-stage.ts';
import { exitCodeOf, type StageResult } from './result.ts';
import type { StageContext } from './stage.ts';
import { testbedOf } from './testbed/testbed-of.ts';

const error = new LabError('engine', 'the network is still in use');
const plan = generatePlan({ seed: 1, nodes: 1, durationMs: 1_000, kinds: [], rate: 200 });

test.each<[string, (node: BuiltNode, context: StageContext) => Promise<StageResult>, number]>([
  ['api', async (node, context) => apiStage(await testbedOf(node), context, { checks: [nodesStart] }), 0],
  ['cluster', (node, context) => clusterStage(node, context, { plan }), 0],
  [
    'conformance',
    async (node, context) =>
      conformanceStage(await testbedOf(node), context, {
        cases: selectCases('one-vote'),
        folder: context.out,
      }),
    1,
  ],
])('the stage %s keeps its verdict', async (_name, stage, exitCode) => {
  const node = await buildNode(nodeSpec({ cluster: 'process', mutant: 'votes-twice' }));
  const create: BuiltNode['create'] = async (options) => {
    const cluster = await node.create(options);
    const dispose = cluster[Symbol.asyncDispose].bind(cluster);
    cluster[Symbol.asyncDispose] = async () => {
      await dispose();
      throw error;
    };
    return cluster;
  };
  const out = await mkdtemp(join(tmpdir(), 'raft-lab-cleanup-'));
  const lines: string[] = [];
  const context = {
    out,
    signal: new AbortController().signal,
    logLine: (line: string) => void lines.push(line),
  };
  expect(exitCodeOf(await stage({ ...node, create }, context))).toBe(exitCode);
  expect([...new Set(lines)]).toEqual([expect.stringContaining(error.message)]);
  await rm(out, { recursive: true });
});
