import { seededRandom } from '@raft-lab/workloads';
import type { Facts } from '../../../check/facts/facts.ts';
import { RunBuilder } from '../../../check/testdata/run-builder.ts';

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
const clients = 40;
/** The average time between two operations of one client. */
const turnMs = 60;
/** How long each node is leader before it is killed. */
const leaderTenureMs = 10_000;
const downMs = 1_000;
const pollEveryMs = 500;

/**
 * Builds a run with approximately the given number of operations, at 660 per second. Some operations are
 * refused, and some have an unknown outcome.
 */
export function largeRun(operations: number): Facts {
  const endMs = Math.round((operations * turnMs) / clients);
  const run = new RunBuilder({ nodes }).phase(0, 'start').allUp(1).phase(2, 'faults');
  for (let ms = leaderTenureMs, life = 2; ms < endMs; ms += leaderTenureMs) {
    const node = leaderAt(ms - 1);
    run.step(
      ms,
      ms + downMs,
      `kill-${ms / leaderTenureMs}`,
      { kind: 'kill', target: 'leader' },
      { nodes: [node] },
    );
    run.life(ms, node, 'down', life - 1).life(ms + downMs, node, 'up', life);
    if (node === nodes.at(-1)) life += 1;
  }
  for (let ms = pollEveryMs; ms < endMs; ms += pollEveryMs) addPolls(run, ms);
  addOperations(run, endMs);
  return run.phase(endMs + 100, 'stop').build();
}

function leaderAt(ms: number): string {
  return nodes[Math.floor(ms / leaderTenureMs) % nodes.length] ?? '';
}

function addPolls(run: RunBuilder, ms: number): void {
  const leader = leaderAt(ms);
  const term = 1 + Math.floor(ms / leaderTenureMs);
  const killed =
    ms > leaderTenureMs && ms % leaderTenureMs <= downMs ? leaderAt(ms - leaderTenureMs) : undefined;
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

/**
 * Adds the client operations. As in a real run, a client continues under a new process number after an
 * operation with an unknown outcome.
 */
function addOperations(run: RunBuilder, endMs: number): void {
  const random = seededRandom(7);
  const between = (fromMs: number, toMs: number): number => random.int(fromMs * 1_000, toMs * 1_000) / 1_000;
  let processes = clients;
  for (let client = 0; client < clients; client += 1) {
    let process = client;
    let turn = 0;
    for (let from = between(2, turnMs); from < endMs; from += between(turnMs / 2, (turnMs * 3) / 2)) {
      turn += 1;
      // Most operations are fast, and a few are slow.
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
