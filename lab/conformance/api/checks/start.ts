/** Nodes come up, and elect a leader. Without that, nothing else can be tried. */
import type { Check } from '../check.ts';
import { describeOutcome, jsonObjectOf } from '../exchange.ts';
import { Mismatch } from '../mismatch.ts';
import type { ExaminedNodes } from '../examined-nodes.ts';

export const nodesStart: Check = {
  name: 'starts',
  says: 'A node is up when GET /status answers 200, within 10 s of its start, with or without peers.',
  section: 'readiness',
  hint: 'Serve HTTP on RAFT_LISTEN_CLIENT before you look for peers, and listen on all of 0.0.0.0 if it says so. The output of the node is below.',
  triesAnyway: true,
  run: (nodes) => {
    for (const [node, start] of nodes.starts) {
      if (start === 'up') continue;
      throw new Mismatch(`${node} to answer GET /status with 200`, start.message, [], {
        output: start.output,
      });
    }
    return { counts: { starts: nodes.starts.size } };
  },
};

/** Whether exactly one node leads, and every node is in its term and names it. */
async function agreeOnOne(nodes: ExaminedNodes): Promise<boolean> {
  const answers = await nodes.statuses(nodes.names);
  const [leader, ...rivals] = answers.filter((answer) => jsonObjectOf(answer)?.role === 'leader');
  if (leader === undefined || rivals.length > 0) return false;
  const term = jsonObjectOf(leader)?.term;
  return answers.map(jsonObjectOf).every((status) => status?.leader === leader.node && status.term === term);
}

export const nodesElectOne: Check = {
  name: 'one-leader',
  says: 'The nodes elect one leader, and all of them name it in /status.',
  section: 'status',
  hint: 'Dial every peer at its address in RAFT_PEERS, again at least twice a second; draw each election timeout anew out of RAFT_ELECTION_MS; set leader from the heartbeats.',
  run: async (nodes) => {
    const agreed = await nodes.eventually(
      nodes.limits.leaderMs,
      async () => (await agreeOnOne(nodes)) && (await agreeOnOne(nodes)),
    );
    if (agreed) return;
    // The other checks do not wait as long in vain.
    nodes.leaderMs = nodes.limits.leaderMs / 10;
    const answers = await nodes.statuses(nodes.names);
    throw new Mismatch(
      `one leader within ${nodes.limits.leaderMs} ms, in one term, named by all nodes in two consecutive answers`,
      answers.map((answer) => `${answer.node}: ${describeOutcome(answer)}`).join('; '),
    );
  },
};
