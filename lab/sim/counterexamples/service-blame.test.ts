import { expect, test } from '@jest/globals';
import { scenarioFrom } from '../../scenario/parse-scenario.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { Harm } from '../clocked/harm.ts';
import type { ClockedRun } from '../clocked/run-clocked.ts';
import type { ClockedSimulator } from '../simulator/simulator.ts';
import type { ShrunkTrial } from './counterexample.ts';
import { type Layer, layerOf } from './layer.ts';
import { withBlame } from './service-blame.ts';

const scenario = scenarioFrom({ clocks: 'separate', nodes: 3, clerks: 1, compactEvery: 2 }, [
  'elect n1 with all',
  'call c1 append x at n1',
  'converge',
]);
const wrong: Harm = { kind: 'not-linearizable', seen: 'A result is wrong.' };
const crashAt = (file: string, line: number): Harm => ({
  kind: 'crash',
  seen: 'n1 crashes.',
  at: { file, line },
});

/** Returns a service whose runs on the lab's Raft end as the function says. */
function serviceWith(harmOf: (scenario: Scenario) => Harm | undefined): ClockedSimulator {
  const on = (raft: string): ClockedSimulator => ({
    sources: ['server.go', raft].map((name) => ({ name, path: name, text: name })),
    runClocked: (each) => Promise.resolve({ harm: harmOf(each) } as ClockedRun),
  });
  return { ...on('raft.go'), onLabRaft: () => Promise.resolve(on('lab.go')) };
}

test.each([
  [crashAt('server.go', 7), crashAt('server.go', 7), 'service'],
  [crashAt('server.go', 7), crashAt('server.go', 8), 'unknown'],
  [crashAt('raft.go', 7), crashAt('server.go', 7), 'unknown'],
  [crashAt('raft.go', 7), crashAt('lab.go', 9), 'service'],
  [wrong, crashAt('server.go', 7), 'unknown'],
  [wrong, undefined, 'probably-raft'],
  [crashAt('server.go', 7), undefined, 'unknown'],
  [crashAt('raft.go', 7), undefined, 'probably-raft'],
])("%j, and %j on the lab's Raft, is charged to the layer %s", async (own, other, layer) => {
  const service = serviceWith(() => other);
  expect(await layerOf(service, scenario, own)).toMatchObject({ layer });
});

test.each<[string, Layer, (each: Scenario) => boolean, Record<string, unknown>]>([
  ['never', 'probably-raft', () => false, { layer: 'probably-raft', needs: 'kv-snapshots' }],
  ['only after a takeover', 'probably-raft', ({ text }) => text.includes('elect n2'), { layer: 'unknown' }],
  [
    'with snapshots',
    'probably-raft',
    (each) => each.compactEvery === 2,
    { layer: 'service', needs: 'kv-snapshots' },
  ],
  ['always', 'service', () => true, { layer: 'service', needs: 'kv', isOfEarlierPart: true }],
])("a shrunk scenario that fails %s on the lab's Raft", async (_, layer, fails, expected) => {
  const shrunk = { harm: wrong, needs: 'kv-snapshots', isRepeat: false, layer, scenario } as const;
  const markedFor: (Layer | undefined)[] = [];
  const explain: ShrunkTrial['explain'] = (atFault) => {
    markedFor.push(atFault);
    return Promise.resolve({ ...shrunk, events: [], location: undefined, logs: new Map() });
  };
  const blamed = await withBlame(
    serviceWith((each) => (fails(each) ? wrong : undefined)),
    { ...shrunk, explain },
    { topic: 'kv-snapshots', scenario },
    [],
  );
  expect(blamed).toMatchObject(expected);
  expect(markedFor).toEqual([expected.layer]);
});
