import { expect, test } from '@jest/globals';
import { dataKinds } from '@raft-lab/workloads';
import { EndpointError, type EndpointRequest } from '../../adapters/endpoint.ts';
import { notesOn } from '../../check/notes/notes.ts';
import { withAcceptedData } from '../../formats/history/workload-data.ts';
import { requestedPlan } from '../../formats/plan/generate/requested-plan.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { mutantNamed } from '../../support/mutants.ts';
import type { SimCluster } from '../cluster/sim-cluster.ts';
import { simulateReference } from '../sim-run.ts';
import { realConditions as conditions } from '../world/conditions.ts';
import { asStore } from '../testdata/as-store.ts';

const options = { seed: 1, nodes: 3, durationMs: 4_000, kinds: [], rate: 200 };
const plan: Plan = {
  ...requestedPlan(options, { hasNemesisOption: false, hasTimeOption: true }).plan,
  snapshotEntries: 30,
  schedule: [1, 2, 3].map((n) => ({
    id: `s${n}`,
    afterMs: 1_100 * n,
    forMs: 100,
    fault: { kind: 'kill', target: `n${n}` },
  })),
};

function intercept(
  cluster: SimCluster,
  change: (request: EndpointRequest) => EndpointRequest | Promise<EndpointRequest>,
): void {
  const endpoint = cluster.endpoint.bind(cluster);
  cluster.endpoint = (...which) => ({
    send: async (request) => endpoint(...which).send(await change(request)),
  });
}

test.each([
  ['omits-empty-values', 30],
  ['saves-only-ascii', 30],
  ['lowercases-keys', 30],
  ['freezes-cold-keys', 30],
  ['trims-logged-values', 1_000],
])('the default workload catches %s', async (name, snapshotEntries) => {
  const outcome = await simulateReference(mutantNamed(name), {
    plan: { ...plan, snapshotEntries },
    conditions,
  });
  expect([outcome.verdict, outcome.finding?.property]).toEqual(['fail', 'linearizable']);
  expect(outcome.finding?.message).not.toMatch(/\p{Cc}/u);
});

test('the reference node passes, and gets a write without an idempotency key only once', async () => {
  const writes: EndpointRequest[] = [];
  const onCluster = (cluster: SimCluster) =>
    intercept(cluster, (request) => {
      if (request.body?.startsWith('{"value":"c') === true) writes.push(request);
      return request;
    });
  const { verdict } = await simulateReference(
    undefined,
    { plan, conditions, usesRpc: true },
    { traced: true, onCluster },
  );
  const keyless = writes.filter(({ headers }) => headers?.['idempotency-key'] === undefined);
  expect(verdict).toBe('pass');
  expect(keyless.length / writes.length).toBeGreaterThan(0.2);
  expect(keyless.length / writes.length).toBeLessThan(0.6);
  expect(new Set(keyless.map(({ body }) => body)).size).toBe(keyless.length);
});

/** A store that ignores the case of keys, cuts them short, stores only ASCII, and hangs at a null character. */
function limit(cluster: SimCluster): void {
  asStore(cluster);
  intercept(cluster, async (request) => {
    const { path, body, timeoutMs } = request;
    if (body?.includes('\\u0000') === true) {
      await cluster.clock.sleep(timeoutMs);
      throw new EndpointError('timeout', 'no response');
    }
    return {
      ...request,
      path: path.toLowerCase().slice(0, 100),
      ...(body && { body: body.replaceAll(/[^ -~]/g, '?') }),
    };
  });
}

test('the limits of a store are left out, reported, and kept for a replay', async () => {
  const { verdict, history, judgement } = await simulateReference(
    undefined,
    { plan, conditions },
    { onCluster: limit },
  );
  const omitted = ['case-keys', 'unicode-values', 'long-keys', 'control-values'];
  const notes = notesOn(judgement.facts).join();
  expect(verdict).toBe('pass');
  expect(dataKinds.filter((kind) => notes.includes(kind))).toEqual(omitted);
  expect(withAcceptedData(plan, history).workload.data).toEqual(
    dataKinds.filter((kind) => ![...omitted, 'special-keys'].includes(kind)),
  );
});

test('such a store fails if it loses data that it has accepted', async () => {
  const { finding } = await simulateReference(
    mutantNamed('omits-empty-values'),
    { plan, conditions },
    { onCluster: limit },
  );
  expect(finding?.property).toBe('linearizable');
});
