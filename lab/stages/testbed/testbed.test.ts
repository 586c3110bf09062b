import { expect, test } from '@jest/globals';
import { nodeSpec, type NodeSpec } from '../../cluster/node-spec.ts';
import { caseNamed } from '../../conformance/reproducer/replay-case.ts';
import { searchPlan } from '../../formats/plan/generate/plan-shape.ts';
import { buildNode } from '../../prepare/build-node.ts';
import { guestPlanLimits, guestSimulator } from '../../teach/sim/simulator/guest-simulator.ts';
import { referenceSimulator } from '../../sim/simulator/reference-simulator.ts';
import type { Test } from './host.ts';
import { clockFor } from './testbed.ts';
import { testbedOf } from './testbed-of.ts';
import { localHost } from '../../sim/stages/local-host.ts';
import { testOf } from '../../conformance/stages/run-cases.ts';

const guest = (text: string, isStarter = true) =>
  guestSimulator(
    {
      sources: [{ path: 'raft.py', text }],
      launch: { argv: [], directory: '', env: {}, build: '' },
    },
    { isStarter },
  );
const simulators = {
  reference: referenceSimulator({ kind: 'reference' }),
  starter: guest(''),
  'sleeping starter': guest('import time\ntime.sleep(1)\n'),
  'other guest': guest('', false),
  'other node': undefined,
};
const crashPoint = caseNamed('crash-in-first-start');
const plan = searchPlan(guestPlanLimits, 1, { kinds: ['partition', 'message'] });
const exact = searchPlan(guestPlanLimits, 1, { kinds: ['partition'] });

test.each<[keyof typeof simulators, NodeSpec['cluster'], string | undefined, Test]>([
  ['reference', 'auto', 'virtual', { kind: 'case' }],
  ['reference', 'auto', 'real', testOf(crashPoint)],
  ['reference', 'auto', 'real', { kind: 'api', isCheckpoint: true }],
  ['reference', 'process', 'real', { kind: 'case' }],
  ['reference', 'process', 'real', { kind: 'search' }],
  ['reference', 'process', 'virtual', { kind: 'search', isOptional: true }],
  ['starter', 'auto', 'real', { kind: 'api' }],
  ['starter', 'auto', 'virtual', { kind: 'api', isCheckpoint: true }],
  ['starter', 'auto', 'real', { kind: 'api', isCheckpoint: true, isEndToEnd: true }],
  ['starter', 'auto', 'real', { kind: 'plan', plan }],
  ['starter', 'auto', 'virtual', { kind: 'plan', plan: exact }],
  ['starter', 'auto', 'real', { kind: 'plan', plan: exact, isEndToEnd: true }],
  ['other guest', 'auto', 'real', { kind: 'plan', plan: exact }],
  ['sleeping starter', 'auto', 'real', { kind: 'case' }],
  ['sleeping starter', 'auto', 'virtual', { kind: 'case', isCheckpoint: true }],
  ['reference', 'auto', 'virtual', { kind: 'separate-clocks' }],
  ['reference', 'process', 'real', { kind: 'separate-clocks' }],
  ['other node', 'auto', 'real', { kind: 'separate-clocks' }],
  ['other node', 'auto', 'real', { kind: 'search' }],
  ['other node', 'auto', undefined, { kind: 'search', isOptional: true }],
])('%#: a %s with the cluster %s gets the clock %s', async (kind, cluster, clock, wanted) => {
  const node = await buildNode(nodeSpec({ cmd: './node', cluster }));
  const simulator = simulators[kind];
  expect(clockFor(await testbedOf(node, simulator && localHost(node, simulator)), wanted)).toBe(clock);
});
