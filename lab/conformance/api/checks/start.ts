/** Checks that the nodes start and elect a leader. Most other checks depend on this. */
import type { Check } from '../check.ts';
import { describeOutcome, isFromAdapter, jsonObjectOf } from '../exchange.ts';
import { Mismatch } from '../mismatch.ts';
import type { ExaminedNodes } from '../examined-nodes.ts';

export const nodesStart: Check = {
  name: 'starts',
  says: 'GET /status returns 200 within 10 s of a node’s start, whether or not its peers are up.',
  section: 'readiness',
  hint: 'Serve HTTP on RAFT_LISTEN_CLIENT before you connect to peers, and listen on all interfaces if the host is 0.0.0.0.',
  runsWithNodesDown: true,
  run: (nodes) => {
    for (const [node, start] of nodes.starts) {
      if (start === 'up') continue;
      throw new Mismatch(`${node} to respond to GET /status with 200`, start.message, [], {
        output: start.output,
      });
    }
    return { counts: { starts: nodes.starts.size } };
  },
};

/** Returns whether there is exactly one leader, and every node reports that leader and its term. */
async function agreeOnLeader(nodes: ExaminedNodes): Promise<boolean> {
  const responses = await nodes.statuses(nodes.names);
  const [leader, ...rivals] = responses.filter((response) => jsonObjectOf(response)?.role === 'leader');
  if (leader === undefined || rivals.length > 0) return false;
  const term = jsonObjectOf(leader)?.term;
  return responses.every((response) => {
    const status = jsonObjectOf(response);
    // With an adapter, the lab withholds a follower's new term and leader until the term is certainly on disk.
    const isWithheld =
      isFromAdapter(response) && status?.leader === null && Number(status.term) < Number(term);
    return isWithheld || (status?.leader === leader.node && status.term === term);
  });
}

export const nodesElectLeader: Check = {
  name: 'one-leader',
  says: 'The nodes elect one leader, and all of them report it in /status.',
  section: 'status',
  hint: 'Connect to every peer at its address in RAFT_PEERS, and retry at least twice a second. Pick a new random timeout from RAFT_ELECTION_MS for each election. Set "leader" when a heartbeat arrives.',
  run: async (nodes) => {
    const agreed = await nodes.eventually(
      nodes.limits.leaderMs,
      async () => (await agreeOnLeader(nodes)) && (await agreeOnLeader(nodes)),
    );
    if (agreed) return;
    // Shorten the timeout, so that later checks do not each wait this long for a leader.
    nodes.leaderMs = nodes.limits.leaderMs / 10;
    const responses = await nodes.statuses(nodes.names);
    throw new Mismatch(
      `all nodes to report the same leader and term in two consecutive polls, within ${nodes.limits.leaderMs} ms`,
      responses.map((response) => `${response.node}: ${describeOutcome(response)}`).join('; '),
    );
  },
};
