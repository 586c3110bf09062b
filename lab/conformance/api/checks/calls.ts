/** The calls of `docs/rpc.md`: the lab takes the place of a node's peers, and one of them leads. */
import type { Check } from '../check.ts';
import { jsonObjectOf } from '../exchange.ts';
import { Mismatch, NotTriedError } from '../mismatch.ts';

export const callsAreAnswered: Check = {
  name: 'calls-are-answered',
  says: 'Nodes talk to each other in the calls of docs/rpc.md, and answer each of them.',
  section: 'calls-between-nodes',
  hint: 'Each request and each answer is a line of its own. An answer comes back on the same connection, with the id of its request as "re".',
  feature: 'rpc',
  run: async (nodes) => {
    const { cluster, first, limits } = nodes;
    const [leader, ...others] = nodes.othersThan(first);
    if (cluster.playPeers === undefined || leader === undefined)
      throw new NotTriedError('impossible', 'the lab cannot take the place of nodes in this kind of cluster');
    const { term } = jsonObjectOf(await nodes.status(first)) ?? {};
    if (typeof term !== 'number') throw new NotTriedError('earlier-failure', `${first} tells no term`);
    await nodes.end([leader, ...others], 'kill');
    const problems: string[] = [];
    await using peers = await cluster.playPeers(first, {
      onCall: () => undefined,
      onBadLine: (to, problem) => problems.push(`it sends to ${to}: ${problem}`),
    });
    const place = { prevLogIndex: 0, prevLogTerm: 0, entries: [], leaderCommit: 0 };
    const answering = peers.call(leader, { type: 'AppendEntries', term: term + 1, ...place });
    const answer = await Promise.race([answering, cluster.clock.sleep(limits.callMs)]);
    const [problem] = problems;
    if (problem !== undefined) throw new Mismatch('lines as docs/rpc.md has them', problem);
    if (answer?.success !== true)
      throw new Mismatch(
        `"success" for a heartbeat of ${leader} in term ${term + 1}`,
        answer === undefined ? `no answer within ${limits.callMs} ms` : JSON.stringify(answer),
      );
    return { counts: { peerMessages: 1 } };
  },
};
