/** Tests which stages `verify` skips for an adapter. No node is started. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from '@jest/globals';
import type { Adapter } from '../adapters/adapter.ts';
import { concludeCheck } from '../check/check-result.ts';
import type { BuiltNode } from '../hosts/choose-cluster.ts';
import { outcomeOf } from './result.ts';
import type { Stage } from './stage.ts';
import type { StageName } from './stage-names.ts';
import { commandNode } from './testdata/nodes.ts';
import { verifyStages } from './verify.ts';
import { testbedOf } from './testbed/testbed-of.ts';
import { suiteStages, verifyRequest } from '../prepare/suites.ts';

let out: string;
beforeEach(async () => {
  out = await mkdtemp(join(tmpdir(), 'raft-lab-verify-'));
});
afterEach(() => rm(out, { recursive: true, force: true }));

const passes: Stage['run'] = () =>
  Promise.resolve({ checks: [concludeCheck('stub', { runs: 1 })], summary: '', evidence: undefined });

/** Runs the stages of test cases, followed by a cluster stage that passes. */
async function verify(fields: Partial<Adapter>, only: readonly StageName[]) {
  const unused = (): never => {
    throw new Error('unexpected call');
  };
  const adapter = { launch: unused, read: unused, write: unused, status: unused, ...fields };
  const described = commandNode('store');
  const node = { ...described, spec: { ...described.spec, adapter } } as unknown as BuiltNode;
  const built = await testbedOf(node);
  const groups = [
    ...(await suiteStages(built, out, await verifyRequest(node.spec, { stages: only }))),
    [{ name: 'cluster', run: passes }],
  ];
  return verifyStages(built, groups, { out, signal: new AbortController().signal });
}

test.each([
  ['names no peer protocol', {}, ['conformance', 'crash-points'], 'wire'],
  [
    'acknowledges unflushed writes',
    { wire: 'etcd', acknowledgesUnflushed: true },
    ['crash-points'],
    '--only',
  ],
] as const)('skips test cases and goes on if the adapter %s', async (_, fields, only, remedy) => {
  const { stages, exitCode } = await verify(fields, only);
  expect(stages.map(outcomeOf)).toEqual([...only.map(() => 'skipped'), 'passed']);
  expect(stages[0]?.checks[0]).toMatchObject({ remedy: expect.stringContaining(remedy) });
  // These stages were asked for by name.
  expect(exitCode).toBe(3);
});
