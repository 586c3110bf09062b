/** Scenarios about leader election. */
import type { NodeMoment } from '../../../../explain/diagram/moment.ts';
import { names } from '../../../../explain/story/text.ts';
import type { PlaygroundScenario } from '../scenario.ts';
import { narrateStepDown, narrateLeader, narrateSuccessor } from './sentences.ts';

export const elections: readonly PlaygroundScenario[] = [
  {
    name: 'first-election',
    title: { en: 'The first election', zh: '第一次选举' },
    exercise: {
      en: 'Why are election timeouts randomized?',
      zh: '为什么每个节点的超时时间是随机的？',
    },
    solution: {
      en: 'So that one node usually times out first, and wins the election before another node becomes a candidate.',
      zh: '这样通常只有一个节点最先超时，在其他节点成为候选人之前就已经拿到选票。',
    },
    section: 'Raft §5.2',
    lab: 1,
    // The playground opens with this scenario. Use a seed that is known to work, so that loading is not
    // delayed by retries.
    setup: { seed: 3 },
    script: async (driver) => {
      await driver.until(({ nodes }) => nodes.every(({ state }) => state === 'up'));
      const { nodes } = driver.now;
      const endOf = ({ timer }: NodeMoment): number => timer?.endNs ?? Infinity;
      const [first] = nodes.toSorted((a, b) => endOf(a) - endOf(b));
      const node = first?.id ?? '';
      await driver.narrate(
        `There is no leader yet. The arc around each node is its remaining election timeout. ${node} has the shortest.`,
        `还没有领导者。节点周围的弧线是它剩余的选举超时。${node} 的弧线最短。`,
      );
      await driver.until(() => driver.node(node).role === 'pre-candidate');
      await driver.narrate(
        `${node} times out. It first holds a pre-vote: without increasing its term, it asks the other nodes whether they would vote for it.`,
        `${node} 选举超时。它先发起预投票，确认自己能否当选，任期暂不增加。`,
      );
      await driver.until(() => driver.node(node).role === 'candidate');
      await driver.narrate(
        `The pre-vote succeeds. ${node} becomes a candidate in term ${driver.term(node)}, votes for itself, and requests votes from the other nodes.`,
        `预投票成功。${node} 成为任期 ${driver.term(node)} 的候选人，投票给自己，并向其他节点请求投票。`,
      );
      await driver.until(() => driver.node(node).role === 'leader');
      const votes = driver.node(node).votes?.length ?? 0;
      await driver.narrate(
        `With ${votes} of five votes, which is a majority, ${node} leads term ${driver.term(node)}.`,
        `${node} 得到五票中的 ${votes} 票，这是多数，于是它成为任期 ${driver.term(node)} 的领导者。`,
      );
      await driver.leader();
      await driver.wait(250);
      await driver.narrate(
        `Each heartbeat from ${node} resets the followers’ election timers (watch the arcs), so no other node starts an election.`,
        `${node} 的每次心跳都让其他节点重新计时，看它们的弧线。没有别的节点发起选举。`,
      );
    },
    isReproduced: ({ moments, nowNs }) => {
      const { roleSpans } = moments.between(0, nowNs);
      const candidates = roleSpans.filter(({ role }) => role === 'pre-candidate' || role === 'candidate');
      return new Set(candidates.map(({ node }) => node)).size === 1;
    },
  },
  {
    name: 'split-vote',
    title: { en: 'A split vote', zh: '选票被瓜分' },
    exercise: {
      en: 'After a split vote, may a node vote again in the same term?',
      zh: '节点发现选票被瓜分后，可以在同一任期内再投一次吗？',
    },
    solution: {
      en: 'No. One vote per term is what prevents two leaders in the same term. The node must wait for the next term.',
      zh: '不可以。每个任期一票，才保证一个任期内不会有两个领导者。它要等下一个任期。',
    },
    section: 'Raft §5.2',
    lab: 1,
    setup: { electionMs: [400, 450] },
    script: async (driver) => {
      await driver.until(({ nodes }) => nodes.every(({ state }) => state === 'up'));
      await driver.narrate(
        'In this tour the election timeouts are nearly equal, so several nodes time out at almost the same time.',
        '这里各节点的超时几乎相同：弧线差不多同时走完。',
      );
      const { nodes, term } = await driver.splitVote();
      await driver.narrate(
        `${names(nodes).en} are candidates in the same term ${term}. Each has voted for itself and cannot vote again.`,
        `${names(nodes).zh} 在同一个任期 ${term} 里请求投票。每个都已投票给自己，不能再投。`,
      );
      const later = ({ role, term: next }: NodeMoment): boolean => role === 'candidate' && next > term;
      await driver.until((moment) => moment.nodes.some(later));
      const next = driver.now.nodes.find(later)?.id ?? '';
      await driver.narrate(
        `No candidate won a majority in term ${term}. ${next} times out again and starts an election for term ${driver.term(next)}.`,
        `任期 ${term} 里谁也没有得到多数票。${next} 又等了一次超时，在任期 ${driver.term(next)} 里发起选举。`,
      );
      const node = await driver.leader();
      await driver.wait(150);
      await narrateLeader(driver, node);
    },
    isReproduced: ({ moments, nowNs }) => {
      const { roleSpans } = moments.between(0, nowNs);
      const candidateTerm = roleSpans.find(({ role }) => role === 'candidate')?.term;
      return !roleSpans.some(({ role, term }) => role === 'leader' && term === candidateTerm);
    },
  },
  {
    name: 'leader-dies',
    title: { en: 'The leader crashes', zh: '领导者宕机' },
    exercise: {
      en: 'How does the old leader learn that it was replaced?',
      zh: '旧领导者怎么知道自己被取代了？',
    },
    solution: {
      en: 'Every message carries its sender’s term, and a leader that sees a higher term becomes a follower.',
      zh: '每条消息都带着发送者的任期；见到更高的任期，任何领导者都会变成跟随者。',
    },
    section: 'Raft §5.1',
    lab: 1,
    script: async (driver) => {
      const old = await driver.leader();
      driver.do({ do: 'write', node: old, key: 'x', value: 'a' });
      await driver.wait(150);
      await narrateLeader(driver, old);
      driver.do({ do: 'kill', node: old });
      await driver.wait(40);
      await driver.narrate(
        `${old} is killed. Its heartbeats stop, and the followers’ election timers run down.`,
        `${old} 被终止。不再有心跳，其他节点的弧线逐渐走完。`,
      );
      const next = await driver.leader(old);
      await narrateSuccessor(driver, next, old);
      driver.do({ do: 'start', node: old }, { do: 'write', node: next, key: 'x', value: 'b' });
      await driver.until(() => driver.node(old).leader === next);
      await driver.wait(150);
      await driver.narrate(
        `${old} restarts. It receives a message with term ${driver.term(old)}, and follows ${next}.`,
        `${old} 重新启动。它得知现在是任期 ${driver.term(old)}，于是跟随 ${next}。`,
      );
    },
    isReproduced: ({ moments, nowNs }) =>
      moments.at(nowNs).nodes.every(({ registers }) => registers.get('x') === 'b'),
  },
  {
    name: 'paused-leader',
    title: { en: 'A paused leader resumes', zh: '暂停的领导者恢复运行' },
    exercise: {
      en: 'What must a leader not do after a long pause?',
      zh: '领导者长时间暂停之后，不能做什么？',
    },
    solution: {
      en: 'It must not serve reads from its local state, because a new leader may have committed writes in the meantime.',
      zh: '不能用本地状态响应读请求，因为新领导者此间可能已经提交了写入。',
    },
    section: 'thesis §6.4',
    lab: 4,
    script: async (driver) => {
      const old = await driver.leader();
      driver.do({ do: 'pause', node: old });
      await driver.narrate(
        `The leader ${old} is paused, as in a long garbage collection. It will not see what happens next.`,
        `${old} 是领导者，现在停顿了，就像一次漫长的垃圾回收。接下来发生的事它都不知道。`,
      );
      const next = await driver.leader(old);
      await narrateSuccessor(driver, next, old);
      driver.do({ do: 'write', node: next, key: 'x', value: 'new' });
      await driver.wait(200);
      driver.do({ do: 'resume', node: old }, { do: 'read', node: old, key: 'x' });
      await driver.narrate(
        `${old} resumes, and a client sends it a read of x. Its clock shows that it has had no response from a majority for too long, so it steps down.`,
        `${old} 恢复运行，一个客户端向它读 x。它的时钟表明，已经太久没有收到多数派的响应，于是它退位。`,
      );
      await driver.until(() => driver.node(old).leader === next);
      await driver.wait(200);
      await driver.narrate(
        `${old} receives a message from ${next}, and follows it in term ${driver.term(old)}. It did not return a stale value to the client.`,
        `${old} 收到 ${next} 的消息，在任期 ${driver.term(old)} 里跟随它。它没有把旧值告诉客户端。`,
      );
    },
    isReproduced: ({ alerts }) => alerts.client === undefined && alerts.rule === undefined,
  },
  {
    name: 'one-way-cut',
    title: { en: 'A leader that can send but not receive', zh: '只能发、不能收的领导者' },
    exercise: {
      en: 'What would happen if the leader did not step down?',
      zh: '如果领导者不退位，会怎么样？',
    },
    solution: {
      en: 'Its heartbeats would prevent a new election, so the cluster would be unavailable for as long as the fault lasts.',
      zh: '它的心跳会一直阻止别的节点发起选举；链路坏多久，集群就多久不能服务。',
    },
    section: 'thesis §6.2',
    lab: 4,
    script: async (driver) => {
      const old = await driver.leader();
      for (const node of driver.followers(old)) driver.do({ do: 'cut', link: [node, old], oneWay: true });
      driver.do({ do: 'write', node: old, key: 'x', value: 'stuck' });
      await driver.wait(40);
      await driver.narrate(
        `Messages from ${old} arrive, but the responses are dropped. The followers still get heartbeats and start no election, while ${old} cannot commit anything.`,
        `${old} 的消息能送达，响应却被丢弃。跟随者仍能收到心跳，不会发起选举；${old} 什么都无法提交。`,
      );
      await driver.until(() => driver.node(old).role !== 'leader');
      await narrateStepDown(driver, old);
      const next = await driver.leader(old);
      driver.do({ do: 'write', node: next, key: 'x', value: 'saved' });
      await driver.wait(200);
      await narrateSuccessor(driver, next, old);
    },
    isReproduced: ({ moments, nowNs }) =>
      moments.at(nowNs).nodes.filter(({ registers }) => registers.get('x') === 'saved').length >= 3,
  },
  {
    name: 'hand-over',
    title: { en: 'Leadership transfer', zh: '移交领导权' },
    exercise: {
      en: 'Why must the new leader’s log be up to date before the transfer?',
      zh: '为什么继任者必须先有完整的日志？',
    },
    solution: {
      en: 'With an outdated log, the new leader would not get the votes of the other nodes, and the cluster would be left without a leader.',
      zh: '否则其他节点不会投票给它，集群就会暂时没有领导者。',
    },
    section: 'thesis §3.10',
    lab: 6,
    setup: { rate: 10 },
    script: async (driver) => {
      const old = await driver.leader();
      await driver.wait(300);
      const [successor = ''] = driver.followers(old);
      driver.do({ do: 'lead', node: successor });
      await driver.narrate(
        `${old} leads term ${driver.term(old)}. It is asked to transfer leadership to ${successor}, and first sends the entries that ${successor} is missing.`,
        `${old} 是任期 ${driver.term(old)} 的领导者。它被要求让 ${successor} 来领导，先把 ${successor} 缺少的日志发过去。`,
      );
      await driver.until(() => driver.node(successor).role === 'candidate');
      await driver.narrate(
        `${successor} is up to date and receives TimeoutNow, so it starts an election without waiting for its timeout.`,
        `${successor} 的日志已是最新，并收到 TimeoutNow，于是不等超时就发起选举。`,
      );
      await driver.until(() => driver.node(successor).role === 'leader');
      await driver.wait(200);
      await narrateSuccessor(driver, successor, old);
    },
    isReproduced: ({ alerts }) => alerts.rule === undefined,
  },
];
