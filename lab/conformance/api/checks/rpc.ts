/**
 * Checks the RPCs of `docs/rpc.md`. The lab replaces a node's peers with fake peers, one of which acts as
 * leader and sends the node a heartbeat.
 */
import { isUnmapped } from '../../../cluster/protocols/peer-protocol.ts';
import type { Check } from '../check.ts';
import { jsonObjectOf } from '../exchange.ts';
import { Mismatch, SkipError } from '../mismatch.ts';

export const rpcCheck: Check = {
  name: 'calls-are-answered',
  says: 'Nodes communicate with the RPCs of docs/rpc.md, and respond to every request.',
  section: 'calls-between-nodes',
  hint: 'Send each request and each response as one line. Send the response on the same connection, with the id of the request in "re".',
  feature: 'rpc',
  run: async (nodes) => {
    const { cluster, first, limits } = nodes;
    const [leader, ...others] = nodes.othersThan(first);
    if (cluster.playPeers === undefined || leader === undefined)
      throw new SkipError('impossible', 'this kind of cluster does not support fake peers');
    const { term } = jsonObjectOf(await nodes.status(first)) ?? {};
    if (typeof term !== 'number') throw new SkipError('earlier-failure', `${first} does not report its term`);
    await nodes.end([leader, ...others], 'kill');
    const problems: Error[] = [];
    await using peers = await cluster.playPeers(first, {
      onCall: () => undefined,
      onBadLine: (to, problem, error) =>
        problems.push(
          isUnmapped(error)
            ? new SkipError('impossible', problem)
            : new Mismatch(
                'messages in the format of docs/rpc.md',
                `an invalid message to ${to}: ${problem}`,
              ),
        ),
    });
    const heartbeat = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
    const pending = peers.call(leader, { type: 'AppendEntries', term: term + 1, ...heartbeat });
    const response = await Promise.race([pending, cluster.clock.sleep(limits.callMs)]);
    const [problem] = problems;
    if (problem !== undefined) throw problem;
    if (response?.success !== true)
      throw new Mismatch(
        `"success" for a heartbeat from ${leader} in term ${term + 1}`,
        response === undefined ? `no response within ${limits.callMs} ms` : JSON.stringify(response),
      );
    return { counts: { peerMessages: 1 } };
  },
};
