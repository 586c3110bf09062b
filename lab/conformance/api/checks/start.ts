/** Checks that the nodes start and elect a leader. Most other checks depend on this. */
import type { ApiCheck } from '../check.ts';
import { describeOutcome, jsonObjectOf, type Exchange } from '../exchange.ts';
import { Mismatch, SkipError } from '../mismatch.ts';
import type { ExaminedNodes } from '../examined-nodes.ts';
import { ruleOfFailedElection, summarizeElection } from '../summarize-election.ts';
import { describeStartCrash } from '../describe-crash.ts';

export const nodesStart: ApiCheck = {
  name: 'starts',
  says: 'GET /status returns 200 within 10 s of a node’s start, whether or not its peers are up.',
  section: 'readiness',
  hint: 'Serve HTTP on RAFT_LISTEN_CLIENT before you connect to peers, and listen on all interfaces if the host is 0.0.0.0.',
  runsWithNodesDown: true,
  run: (nodes) => {
    for (const [node, start] of nodes.starts) {
      if (start === 'up') continue;
      throw new Mismatch(
        `${node} to ${nodes.guarantees.usesLabProtocols ? 'respond to GET /status with 200' : 'serve its client port'}`,
        start.message,
        [],
        {
          output: start.output,
          summary: describeStartCrash(start),
          ...(start.wasAsleep === true && { wasAsleep: true }),
        },
      );
    }
    return { counts: { starts: nodes.starts.size } };
  },
};

/** Returns whether there is exactly one leader. Without an adapter, every node must also report it and its term. */
async function agreeOnLeader(nodes: ExaminedNodes, polls: (readonly Exchange[])[] = []): Promise<boolean> {
  const responses = await nodes.statuses(nodes.names);
  polls.push(responses);
  const [leader, ...rivals] = responses.filter((response) => jsonObjectOf(response)?.role === 'leader');
  if (leader === undefined || rivals.length > 0) return false;
  if (!nodes.guarantees.reportsExactStatus) return true;
  const term = jsonObjectOf(leader)?.term;
  return responses.every((response) => {
    const status = jsonObjectOf(response);
    return status?.leader === leader.node && status.term === term;
  });
}

/** A store shows that it has a leader by accepting a write. Its status need not show it. */
async function storeElectsLeader(nodes: ExaminedNodes): Promise<void> {
  if ((await nodes.writableNode()) === undefined) {
    nodes.leaderMs = nodes.limits.leaderMs / 10;
    throw new Mismatch(
      `a node to accept a write within ${nodes.limits.leaderMs} ms`,
      'no write succeeded',
      nodes.records.latestOfCheck,
    );
  }
  if (await nodes.lacksRoles()) throw new SkipError('unreported', 'the adapter reports no role');
  if (!(await nodes.eventually(nodes.limits.effectMs, () => agreeOnLeader(nodes))))
    throw new SkipError('unreported', 'a write succeeded, but the statuses do not show exactly one leader');
}

export const nodesElectLeader: ApiCheck = {
  name: 'one-leader',
  says: 'The nodes elect one leader, and all of them report it in /status.',
  section: 'status',
  hint: 'Connect to every peer at its address in RAFT_PEERS, and retry at least twice a second. Pick a new random timeout from RAFT_ELECTION_MS for each election. Set "leader" when a heartbeat arrives.',
  run: async (nodes) => {
    if (!nodes.guarantees.reportsExactStatus) return storeElectsLeader(nodes);
    const polls: (readonly Exchange[])[] = [];
    const agreed = await nodes.eventually(
      nodes.limits.leaderMs,
      async () => (await agreeOnLeader(nodes, polls)) && (await agreeOnLeader(nodes, polls)),
    );
    if (agreed) return;
    // Shorten the timeout, so that later checks do not each wait this long for a leader.
    nodes.leaderMs = nodes.limits.leaderMs / 10;
    const responses = await nodes.statuses(nodes.names);
    const messages = nodes.cluster.peerTraffic?.().messages;
    throw new Mismatch(
      `all nodes to report the same leader and term in two consecutive polls, within ${nodes.limits.leaderMs} ms`,
      responses.map((response) => `${response.node}: ${describeOutcome(response)}`).join('; '),
      [],
      {
        summary: summarizeElection([...polls, responses], messages),
        provenRule: messages && ruleOfFailedElection(messages, nodes.names),
      },
    );
  },
};
