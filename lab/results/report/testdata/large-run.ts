import { seededRandom } from '@raft-lab/workloads';
import type { Facts } from '../../../check/facts/facts.ts';
import { RunBuilder } from '../../../check/testdata/run-builder.ts';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
const clients = 40;
/** A client's operation and the pause after it, on average. */
const turnMs = 60;
/** Each node in turn leads for so long. Then it is killed. */
const reignMs = 10_000;
const downMs = 1_000;
const pollEveryMs = 500;

/** About this number of operations, 660 a second. Some are refused, and some stay unknown. */
export function largeRun(operations: number): Facts {
  const endMs = Math.round((operations * turnMs) / clients);
  const run = new RunBuilder({ nodes }).phase(0, 'start').allUp(1).phase(2, 'faults');
  for (let ms = reignMs, life = 2; ms < endMs; ms += reignMs) {
    const node = leaderAt(ms - 1);
    run.step(ms, ms + downMs, `kill-${ms / reignMs}`, { kind: 'kill', target: 'leader' }, { nodes: [node] });
    run.life(ms, node, 'down', life - 1).life(ms + downMs, node, 'up', life);
    if (node === nodes.at(-1)) life += 1;
  }
  for (let ms = pollEveryMs; ms < endMs; ms += pollEveryMs) addPolls(run, ms);
  addOperations(run, endMs);
  return run.phase(endMs + 100, 'stop').build();
}

function leaderAt(ms: number): string {
  return nodes[Math.floor(ms / reignMs) % nodes.length] ?? '';
}

function addPolls(run: RunBuilder, ms: number): void {
  const leader = leaderAt(ms);
  const term = 1 + Math.floor(ms / reignMs);
  const killed = ms > reignMs && ms % reignMs <= downMs ? leaderAt(ms - reignMs) : undefined;
  nodes.forEach((node, at) => {
    if (node === killed) return;
    const commitIndex = Math.floor(ms / 3) - at;
    run.status(ms + at, node, {
      role: node === leader ? 'leader' : 'follower',
      term,
      leader,
      commitIndex,
      appliedIndex: commitIndex,
      lastLogIndex: commitIndex + 3,
      snapshotIndex: commitIndex - (commitIndex % 1_000),
      voters: nodes,
      learners: [],
    });
  });
}

/** A client whose answer was lost goes on under a new process number, as in the lab. */
function addOperations(run: RunBuilder, endMs: number): void {
  const random = seededRandom(7);
  const between = (fromMs: number, toMs: number): number => random.int(fromMs * 1_000, toMs * 1_000) / 1_000;
  let processes = clients;
  for (let client = 0; client < clients; client += 1) {
    let process = client;
    let turn = 0;
    for (let from = between(2, turnMs); from < endMs; from += between(turnMs / 2, (turnMs * 3) / 2)) {
      turn += 1;
      // Most answers take little time, and few take much.
      const to = from + 25 ** between(0, 1);
      const key = `x${random.int(0, 7)}`;
      const call = { process, key, node: random.pick(nodes), from, to };
      const value = `c${process}-${turn}`;
      if (random.chance(0.01)) {
        run.write(value, { ...call, outcome: 'info', error: 'timeout' });
        process = processes;
        processes += 1;
      } else if (random.chance(0.05)) run.write(value, { ...call, outcome: 'fail', error: '503 no-leader' });
      else if (random.chance(0.1)) run.cas(`c${random.int(0, clients)}-${turn}`, value, false, call);
      else if (random.chance(0.5)) run.write(value, call);
      else run.read(`c${random.int(0, clients)}-${turn}`, call);
    }
  }
}
