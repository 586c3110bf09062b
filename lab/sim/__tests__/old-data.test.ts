import { expect, test } from '@jest/globals';
import type { Mutant } from '@raft-lab/node/mutants/mutant.ts';
import { Registers } from '@raft-lab/node/registers/registers.ts';
import { dataLossIn, describeDataLoss } from '../../check/diagnosis/data-loss.ts';
import { judge } from '../../check/verdict.ts';
import { generatePlan } from '../../formats/plan/generate/generate-plan.ts';
import type { Fault, WorkloadName } from '../../formats/plan/plan.ts';
import { mutantNamed } from '../../support/mutants.ts';
import { expectGolden } from '../../support/testing/golden.ts';
import { withVariants } from '../reference/changed-node.ts';
import { simulateReference } from '../sim-run.ts';
import { realConditions } from '../world/conditions.ts';

/** A restore loses w20 to w22, and damages w23. */
class Forgetful extends Registers {
  #isRestored = false;
  override restore(bytes: Uint8Array): void {
    super.restore(bytes);
    this.#isRestored = true;
  }
  override read(key: string): string | null {
    if (!this.#isRestored || !/^w2[0-3]$/.test(key)) return super.read(key);
    return key === 'w23' ? 'damaged'.repeat(1_000) : null;
  }
}
const forgetful: Mutant = { name: 'forgetful', parts: () => ({ createRegisters: () => new Forgetful() }) };
const kill: Fault = { kind: 'kill', target: 'n2' };

interface Settings {
  readonly fault?: Fault;
  readonly workload?: WorkloadName;
  readonly nodes?: number;
  readonly hasTransfer?: boolean;
}

function simulate(
  node: Mutant | undefined,
  { fault = kill, workload = 'mixed', nodes = 3, hasTransfer = true }: Settings = {},
) {
  const base = generatePlan({ seed: 1, nodes, durationMs: 3_000, kinds: [], rate: 100, workload });
  const plan = { ...base, snapshotEntries: 20, schedule: [{ id: 's', afterMs: 1_500, forMs: 1_400, fault }] };
  return simulateReference(
    node,
    { plan, conditions: realConditions },
    {
      onCluster(cluster) {
        if (hasTransfer) return;
        const endpoint = cluster.endpoint.bind(cluster);
        cluster.endpoint = (...which) => ({
          async send(request) {
            const response = await endpoint(...which).send(request);
            return { ...response, body: response.body.replace('"transfer"', '"other"') };
          },
        });
      },
    },
  );
}

test.each([
  [1, true],
  [3, false],
  [5, true],
  [5, false],
])('each of %i voters serves all keys as the leader (transfer: %s)', async (nodes, hasTransfer) => {
  const { verdict, history } = await simulate(undefined, {
    nodes,
    hasTransfer,
    fault: { ...kill, target: 'n1' },
  });
  expect(verdict).toBe('pass');
  expect(history.filter((event) => event.f === 'read-back').map(({ value }) => value)).toMatchObject(
    Array.from({ length: nodes }, () => ({ unread: 0, asLeader: true })),
  );
});

test('a failure counts the lost writes, and names their node and fault', async () => {
  const { judgement } = await simulate(forgetful);
  expect(judgement.exitCode).toBe(1);
  expect(JSON.stringify(judgement.properties)).not.toContain('damaged'.repeat(20));
  expect(dataLossIn(judgement.facts)?.losses).toMatchObject(
    ['w20', 'w21', 'w22', 'w23'].map((key) => ({ node: 'n2', key, isCorrupt: key === 'w23' })),
  );
  expectGolden(
    `${describeDataLoss(judgement.facts).join('\n')}\n`,
    new URL('../testdata/old-data.golden.txt', import.meta.url),
  );
});

test('the registers alone miss that loss', async () => {
  expect((await simulate(forgetful, { workload: 'registers' })).verdict).toBe('pass');
});

test('a stale read is not counted as a loss', async () => {
  const fault = { kind: 'partition', shape: 'isolate', target: 'leader', cut: 'black-hole' } as const;
  const { judgement } = await simulate(mutantNamed('reads-at-followers'), { fault });
  expect([judgement.verdict, dataLossIn(judgement.facts)]).toEqual(['fail', undefined]);
});

test('a run is inconclusive if a leader leaves keys unread, and names the voters that never led', async () => {
  const { plan, history } = await simulate(withVariants(['only-leader-serves']));
  const judgeWith = (change: object) =>
    judge({
      plan,
      history: history.map((event) =>
        event.f === 'read-back' && event.node === 'n3'
          ? { ...event, value: { ...event.value, ...change } }
          : event,
      ),
    });
  expect(judgeWith({ unread: 1 }).verdict).toBe('undecided');
  const follower = judgeWith({ asLeader: false });
  expect(follower.verdict).toBe('pass');
  expect(follower.skipped.map(({ name }) => name)).toContain('all-data/n3');
});
