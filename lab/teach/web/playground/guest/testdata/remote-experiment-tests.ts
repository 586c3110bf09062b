import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test } from '@jest/globals';
import { seededRandom } from '@raft-lab/workloads';
import { writeSolution } from '../../../../tutorial/testing/solution.ts';
import { loadProgram } from '../../../runtime/worker/load-program.ts';
import type { GuestProgram } from '../../../../sim/guest/guest.ts';
import type { PlaygroundAction, Setup } from '../../actions.ts';
import { defaultSetup, inNs, nodeNames } from '../../setup.ts';
import { NodeWorker } from '../node-worker.ts';
import { RemoteExperiment } from '../remote-experiment.ts';
import { serveExperiments } from '../serve-experiments.ts';

const root = await mkdtemp(join(tmpdir(), 'raft-lab-own-node-'));
export const workers: NodeWorker[] = [];
afterEach(() => {
  for (const worker of workers.splice(0)) worker.terminate();
});
afterAll(() => rm(root, { recursive: true }));
export const newFolder = (): Promise<string> => mkdtemp(join(root, 'node-'));
export const sourceAt = async (step: string): Promise<string> =>
  (await writeSolution('typescript', await newFolder(), step)).source;

export function startWorker() {
  const { port1, port2 } = new MessageChannel();
  serveExperiments(port2, (code: string | GuestProgram) =>
    typeof code === 'string' ? loadProgram('typescript', code, '') : Promise.resolve(code),
  );
  return Object.assign(port1, { terminate: () => port1.close() });
}

/** Runs a cluster for long enough to elect a leader. */
export async function open(code: string | GuestProgram, passedStep?: string, setup: Partial<Setup> = {}) {
  const worker = new NodeWorker({ code, passedStep, startWorker }, { load: 600_000, run: 600_000 });
  workers.push(worker);
  const experiment = new RemoteExperiment(worker, { ...defaultSetup, ...setup });
  await wait(experiment, 1_500);
  return experiment;
}

export function wait(
  experiment: RemoteExperiment,
  ms: number,
  ...acts: readonly PlaygroundAction[]
): Promise<void> {
  for (const act of acts) experiment.do(act);
  return experiment.runTo(experiment.nowNs + inNs(ms));
}

export const nodesOf = ({ moments, nowNs }: RemoteExperiment) => moments.at(nowNs).nodes;
export const leadersOf = (experiment: RemoteExperiment): string[] =>
  nodesOf(experiment).flatMap(({ id, role, state }) => (role === 'leader' && state === 'up' ? id : []));

export function testRandomActions(steps: readonly string[], seeds: number): void {
  test.each(steps)('random actions do not accuse the solution of step %s', async (step) => {
    const source = await sourceAt(step);
    for (let seed = 1; seed <= seeds; seed += 1) {
      const random = seededRandom(seed + 100 * Number(step.replace('.', '')));
      const experiment = await open(source, step, { seed, rate: seed % 2 === 0 ? 10 : 0 });
      const has = (feature: string): boolean => experiment.features.includes(feature);
      for (let count = 0; count < 30; count += 1) {
        const node = random.pick([...nodeNames, ...leadersOf(experiment), ...leadersOf(experiment)]);
        const link = [node, random.pick(nodeNames.filter((other) => other !== node))] as [string, string];
        const { state = 'up', voters = [] } = nodesOf(experiment).find(({ id }) => id === node) ?? {};
        const changed = nodeNames.filter((id) => voters.includes(id) !== (id === link[1]));
        // Half of the runs have no restart, which would excuse everything before lab 3.
        const ends = seed > 2 ? (['pause'] as const) : (['pause', 'kill', 'cut-power'] as const);
        const acts: PlaygroundAction[] = [
          { do: 'write', node, key: 'x', value: `v${count}` },
          { do: 'write', node, key: 'x', value: `v${count}` },
          { do: 'read', node, key: 'x' },
          { do: random.pick(['isolate', 'rejoin', 'rejoin'] as const), node },
          { do: random.pick(['cut', 'slow', 'heal'] as const), link },
          { do: random.pick(ends), node },
          ...(has('snapshot') ? [{ do: 'snapshot', node } as const] : []),
          ...(has('membership') && changed.length > 0 ? [{ do: 'voters', nodes: changed } as const] : []),
        ];
        const revival = { do: state === 'down' ? 'start' : 'resume', node } as const;
        await wait(
          experiment,
          random.pick([0, 5, 50, 300, 900]),
          state === 'up' ? random.pick(acts) : revival,
        );
      }
      const accusations = [experiment.alerts.rule, experiment.alerts.client].filter(
        (alert) => alert !== undefined && alert.untilStep === undefined,
      );
      expect({ seed, accusations }).toEqual({ seed, accusations: [] });
      expect(experiment.problems.filter(({ kind }) => kind !== 'crash' || step === '6.5')).toEqual([]);
      expect(experiment.moments.between(0, experiment.nowNs).transmissions.length).toBeGreaterThan(50);
    }
  });
}
