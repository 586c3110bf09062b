/** Random histories with one progress check each, in which three nodes elect, replicate, serve or stall. */
import { seededRandom } from '@raft-lab/workloads';
import type { ProgressDemand } from '../../../formats/history/history.ts';
import { cutBetween, RunBuilder } from '../../testdata/run-builder.ts';

const nodes = ['n1', 'n2', 'n3'];
const demands: readonly ProgressDemand[] = [
  { property: 'available', requests: ['write'], isRequested: true },
  { property: 'available', requests: ['read', 'write'] },
  { property: 'converges', requests: ['write'], catchesUp: true },
  { property: 'converges', requests: ['write'], catchesUp: true, stableMs: 1_500 },
];
const [beginMs, tickMs] = [1_000, 125];

export function randomCheck(seed: number): RunBuilder {
  const random = seededRandom(seed);
  const rate = (): number => random.pick([0, 0, 0.02, 0.3, 1]);
  const chances = { election: rate() / 2, apply: rate(), success: rate(), silence: rate() / 2, busy: rate() };
  const [demand, endMs] = [random.pick(demands), random.pick([3_000, 9_000, 25_000])];
  const run = new RunBuilder().allUp(0).phase(1, 'faults');
  if (random.chance(0.2))
    run.observe(0, { f: 'setup', value: { hasAdapter: true, declares: [], checksPauses: true } });
  run.observe(beginMs, { f: 'progress-check', value: { stage: 'begins', ...demand } });
  run.observe(endMs, { f: 'progress-check', value: { stage: 'ends', ...demand } });
  const fault = random.pick(['none', 'none', 'none', 'pause', 'bridge', 'change']);
  if (fault === 'pause') run.step(2_500, 60_000, 's', { kind: 'pause', target: 'n2' }, { nodes: ['n2'] });
  if (fault === 'change') run.change(2_000, 2_100, { from: nodes, to: ['n1', 'n2'], learners: ['n3'] });
  if (fault === 'bridge') {
    const bridge = { kind: 'partition', shape: 'bridge', target: 'all', cut: 'close' } as const;
    run.step(400, 60_000, 's', bridge, { nodes: [], rules: cutBetween(['n1'], ['n3']) });
  }
  let [term, leader, behind] = [1, 'n1', random.int(30, 50)];
  for (let ms = 502; ms < endMs; ms += tickMs) {
    if (random.chance(chances.election)) [term, leader] = [term + 1, random.pick([...nodes, 'nobody'])];
    if (random.chance(chances.apply)) behind = Math.min(50, behind + 1);
    if (random.chance(chances.busy / 8)) run.observe(ms, { f: 'processor-wait', value: { ms: 1_000 } });
    if (random.chance(chances.apply / 4)) {
      const value = {
        leader,
        response: random.pick(['accepts', 'rejects']),
        index: behind,
        offset: random.int(0, 2),
      };
      run.observe(ms, { f: 'replication', node: 'n3', value });
    }
    for (const [process, node] of nodes.entries()) {
      const role = node === leader ? 'leader' : 'follower';
      if (!random.chance(chances.silence))
        run.status(ms, node, { role, term, appliedIndex: node === 'n3' ? behind : 50 });
      if (!random.chance(0.25)) continue;
      const outcome = random.chance(chances.success) ? 'ok' : 'fail';
      const call = { process, node, from: ms + 10, to: ms + 20, outcome } as const;
      if (random.chance(0.7)) run.write('a', call);
      else run.read('a', call);
    }
  }
  return run;
}
