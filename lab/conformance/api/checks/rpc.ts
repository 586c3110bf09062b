/**
 * Checks the RPCs of `docs/reference/rpc.md`. The lab replaces a node's peers with fake peers, one of which acts as
 * leader and sends the node a heartbeat.
 */
import { isUnmapped } from '../../../adapters/protocols/peer-protocol.ts';
import { within } from '../../../cluster/within.ts';
import type { ApiCheck } from '../check.ts';
import { jsonObjectOf } from '../exchange.ts';
import { Mismatch, SkipError } from '../mismatch.ts';

/** Must exceed the elections that the node can start between its status and the request. */
const termsAhead = 10;

export const rpcCheck: ApiCheck = {
  name: 'calls-are-answered',
  says: 'Nodes communicate with the RPCs of docs/reference/rpc.md, and respond to every request.',
  section: 'calls-between-nodes',
  hint: 'Send each request and each response as one line. Send the response on the same connection, with the id of the request in "re".',
  feature: 'rpc',
  run: async (nodes) => {
    const { cluster, first, limits } = nodes;
    const [leader, ...others] = nodes.othersThan(first);
    if (cluster.playPeers === undefined || leader === undefined)
      throw new SkipError('machine', 'this kind of cluster cannot replace real nodes with fake peers');
    await nodes.end([leader, ...others], 'kill');
    const problems: Error[] = [];
    await using peers = await cluster.playPeers(first, {
      onCall: () => undefined,
      onBadLine: (to, problem, error) =>
        problems.push(
          isUnmapped(error)
            ? new SkipError('machine', problem)
            : new Mismatch(
                'messages in the format of docs/reference/rpc.md',
                `an invalid message to ${to}: ${problem}`,
              ),
        ),
    });
    const heartbeat = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
    // A node may ignore a request from an earlier term, and its term rises while it is alone. It may also
    // close a connection. So send the heartbeat again, each time in a later term than the node's.
    const response = await nodes.eventually(limits.effectMs, async () => {
      const { term } = jsonObjectOf(await nodes.status(first)) ?? {};
      if (typeof term !== 'number')
        throw new SkipError('earlier-failure', `${first} does not report its term`);
      const pending = peers.call(leader, { type: 'AppendEntries', term: term + termsAhead, ...heartbeat });
      return (await within(cluster.clock, pending, limits.callMs)) ?? problems.length > 0;
    });
    const [problem] = problems;
    if (problem !== undefined) throw problem;
    // Any response will do. A correct node may reject a heartbeat that refers to the start of its log.
    if (response === undefined)
      throw new Mismatch(
        `a response to a heartbeat from ${leader}`,
        `no response within ${limits.effectMs} ms`,
      );
    return { counts: { peerMessages: 1 } };
  },
};
