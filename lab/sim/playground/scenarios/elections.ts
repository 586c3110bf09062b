/** Scenes of elections. */
import type { NodeMoment } from '../../../results/diagram/moment.ts';
import { names } from '../../../results/story/text.ts';
import type { PlaygroundScene } from '../scenario.ts';
import { tellGivingUp, tellLeader, tellSuccessor } from './sentences.ts';

export const elections: readonly PlaygroundScene[] = [
  {
    name: 'first-election',
    title: { en: 'The first election', zh: '第一次选举' },
    question: {
      en: 'Why does each node draw its time-out at random?',
      zh: '为什么每个节点的超时时间是随机的？',
    },
    answer: {
      en: 'So that mostly one node is first, and has its votes before another one asks.',
      zh: '这样通常只有一个节点最先超时，在别的节点开口之前就已经拿到选票。',
    },
    section: 'Raft §5.2',
    lab: 1,
    // The page opens with this scene: a seed that brings it about at once.
    setup: { seed: 3 },
    play: async (hand) => {
      await hand.until(({ nodes }) => nodes.every(({ state }) => state === 'up'));
      const { nodes } = hand.now;
      const endOf = ({ timer }: NodeMoment): number => timer?.endNs ?? Infinity;
      const [first] = nodes.toSorted((one, other) => endOf(one) - endOf(other));
      const node = first?.id ?? '';
      await hand.tell(
        `Nobody leads yet. The arc round a node is the time that it still waits for a leader. ${node} has the shortest.`,
        `还没有领导者。节点周围的弧线是它继续等待领导者的时间。${node} 的弧线最短。`,
      );
      await hand.until(() => hand.node(node).role === 'pre-candidate');
      await hand.tell(
        `${node} has heard no leader for its whole time-out. It first asks whether it could win, and changes no term yet.`,
        `${node} 直到超时都没有听到领导者。它先询问自己能否当选，任期还不变。`,
      );
      await hand.until(() => hand.node(node).role === 'candidate');
      await hand.tell(
        `It could. ${node} begins term ${hand.term(node)} as a candidate: it votes for itself, and asks the others for their votes.`,
        `可以当选。${node} 作为候选人开始任期 ${hand.term(node)}：投票给自己，并向其他节点拉票。`,
      );
      await hand.until(() => hand.node(node).role === 'leader');
      const votes = hand.node(node).votes?.length ?? 0;
      await hand.tell(
        `With ${votes} votes of five, a majority, ${node} leads term ${hand.term(node)}.`,
        `${node} 得到五票中的 ${votes} 票，这是多数，于是它成为任期 ${hand.term(node)} 的领导者。`,
      );
      await hand.leader();
      await hand.wait(250);
      await hand.tell(
        `Each heartbeat of ${node} makes the others wait anew: see their arcs. Nobody else calls an election.`,
        `${node} 的每次心跳都让其他节点重新计时，看它们的弧线。没有别的节点发起选举。`,
      );
    },
    shows: ({ moments, nowNs }) => {
      const { standings } = moments.between(0, nowNs);
      const candidates = standings.filter(({ role }) => role === 'pre-candidate' || role === 'candidate');
      return new Set(candidates.map(({ node }) => node)).size === 1;
    },
  },
  {
    name: 'split-vote',
    title: { en: 'A split vote', zh: '选票被瓜分' },
    question: {
      en: 'May a node that sees the votes split vote again in the same term?',
      zh: '节点发现选票被瓜分后，可以在同一任期内再投一次吗？',
    },
    answer: {
      en: 'No. One vote a term is what keeps two nodes from leading in it. It waits for the next term.',
      zh: '不可以。每个任期一票，才保证一个任期内不会有两个领导者。它要等下一个任期。',
    },
    section: 'Raft §5.2',
    lab: 1,
    setup: { electionMs: [400, 450] },
    play: async (hand) => {
      await hand.until(({ nodes }) => nodes.every(({ state }) => state === 'up'));
      await hand.tell(
        'Here the time-outs are nearly the same: the arcs end almost at once.',
        '这里各节点的超时几乎相同：弧线差不多同时走完。',
      );
      const { nodes, term } = await hand.rivals();
      await hand.tell(
        `${names(nodes).en} ask for votes in the same term ${term}. Each has voted for itself, and may not vote again.`,
        `${names(nodes).zh} 在同一个任期 ${term} 里拉票。每个都已投票给自己，不能再投。`,
      );
      const later = ({ role, term: next }: NodeMoment): boolean => role === 'candidate' && next > term;
      await hand.until((moment) => moment.nodes.some(later));
      const next = hand.now.nodes.find(later)?.id ?? '';
      await hand.tell(
        `In term ${term} nobody got a majority. ${next} has waited again, and asks in term ${hand.term(next)}.`,
        `任期 ${term} 里谁也没有得到多数票。${next} 又等了一次超时，在任期 ${hand.term(next)} 里拉票。`,
      );
      const node = await hand.leader();
      await hand.wait(150);
      await tellLeader(hand, node);
    },
    shows: ({ moments, nowNs }) => {
      const { standings } = moments.between(0, nowNs);
      const candidateTerm = standings.find(({ role }) => role === 'candidate')?.term;
      return !standings.some(({ role, term }) => role === 'leader' && term === candidateTerm);
    },
  },
  {
    name: 'leader-dies',
    title: { en: 'The leader dies', zh: '领导者宕机' },
    question: {
      en: 'How does the old leader learn that it was replaced?',
      zh: '旧领导者怎么知道自己被取代了？',
    },
    answer: {
      en: 'Every message carries its sender’s term, and a higher one turns any leader into a follower.',
      zh: '每条消息都带着发送者的任期；见到更高的任期，任何领导者都会变成跟随者。',
    },
    section: 'Raft §5.1',
    lab: 1,
    play: async (hand) => {
      const old = await hand.leader();
      hand.do({ do: 'write', node: old, key: 'x', value: 'a' });
      await hand.wait(150);
      await tellLeader(hand, old);
      hand.do({ do: 'kill', node: old });
      await hand.wait(40);
      await hand.tell(
        `${old} is killed. No more heartbeats come, and the arcs of the others run out.`,
        `${old} 被杀掉。不再有心跳，其他节点的弧线逐渐走完。`,
      );
      const next = await hand.leader(old);
      await tellSuccessor(hand, next, old);
      hand.do({ do: 'start', node: old }, { do: 'write', node: next, key: 'x', value: 'b' });
      await hand.until(() => hand.node(old).leader === next);
      await hand.wait(150);
      await hand.tell(
        `${old} is back. It hears of term ${hand.term(old)}, and follows ${next}.`,
        `${old} 回来了。它得知现在是任期 ${hand.term(old)}，于是跟随 ${next}。`,
      );
    },
    shows: ({ moments, nowNs }) =>
      moments.at(nowNs).nodes.every(({ registers }) => registers.get('x') === 'b'),
  },
  {
    name: 'paused-leader',
    title: { en: 'A leader wakes up', zh: '领导者醒来' },
    question: {
      en: 'What would be wrong for a leader that wakes up?',
      zh: '领导者醒来后做什么是错误的？',
    },
    answer: {
      en: 'To answer a read from its own memory: another node may have written meanwhile.',
      zh: '用自己内存里的数据回答读请求：其他节点此间可能已经写入了新值。',
    },
    section: 'thesis §6.4',
    lab: 4,
    play: async (hand) => {
      const old = await hand.leader();
      hand.do({ do: 'pause', node: old });
      await hand.tell(
        `${old} leads, and now stands still, as in a long garbage collection. It will know nothing of what follows.`,
        `${old} 是领导者，现在停顿了，就像一次漫长的垃圾回收。接下来发生的事它都不知道。`,
      );
      const next = await hand.leader(old);
      await tellSuccessor(hand, next, old);
      hand.do({ do: 'write', node: next, key: 'x', value: 'new' });
      await hand.wait(200);
      hand.do({ do: 'resume', node: old }, { do: 'read', node: old, key: 'x' });
      await hand.tell(
        `${old} goes on, and a client asks it for x. Its clock shows that no majority has answered it for too long: it leads no more.`,
        `${old} 继续运行，一个客户端向它读 x。它的时钟表明，多数节点已经太久没有回答它：它不再领导。`,
      );
      await hand.until(() => hand.node(old).leader === next);
      await hand.wait(200);
      await hand.tell(
        `${old} hears ${next}, and follows it in term ${hand.term(old)}. It has told the client no old value.`,
        `${old} 听到了 ${next}，在任期 ${hand.term(old)} 里跟随它。它没有把旧值告诉客户端。`,
      );
    },
    shows: ({ lights }) => lights.client === undefined && lights.rule === undefined,
  },
  {
    name: 'one-way-cut',
    title: { en: 'A leader that hears nobody', zh: '听不见回音的领导者' },
    question: {
      en: 'What would happen if it did not give up?',
      zh: '如果它不放弃，会怎么样？',
    },
    answer: {
      en: 'Its heartbeats would keep all others from an election, and the cluster would serve nobody for as long as the link is bad.',
      zh: '它的心跳会一直阻止别的节点发起选举；链路坏多久，集群就多久不能服务。',
    },
    section: 'thesis §6.2',
    lab: 1,
    play: async (hand) => {
      const old = await hand.leader();
      for (const node of hand.followers(old)) hand.do({ do: 'cut', link: [node, old], oneWay: true });
      hand.do({ do: 'write', node: old, key: 'x', value: 'unheard' });
      await hand.wait(40);
      await hand.tell(
        `The messages of ${old} arrive, the answers do not. The others hear a leader and wait, and ${old} can commit nothing.`,
        `${old} 的消息能送达，回答却回不来。其他节点听得到领导者，就一直等着；${old} 什么都无法提交。`,
      );
      await hand.until(() => hand.node(old).role !== 'leader');
      await tellGivingUp(hand, old);
      const next = await hand.leader(old);
      hand.do({ do: 'write', node: next, key: 'x', value: 'heard' });
      await hand.wait(200);
      await tellSuccessor(hand, next, old);
    },
    shows: ({ moments, nowNs }) =>
      moments.at(nowNs).nodes.filter(({ registers }) => registers.get('x') === 'heard').length >= 3,
  },
  {
    name: 'hand-over',
    title: { en: 'Leadership is handed over', zh: '移交领导权' },
    question: {
      en: 'Why must the successor have the whole log first?',
      zh: '为什么继任者必须先有完整的日志？',
    },
    answer: {
      en: 'Otherwise the others would not vote for it, and the cluster would stand without a leader.',
      zh: '否则其他节点不会投票给它，集群就会暂时没有领导者。',
    },
    section: 'thesis §3.10',
    lab: 6,
    setup: { rate: 10 },
    play: async (hand) => {
      const old = await hand.leader();
      await hand.wait(300);
      const [successor = ''] = hand.followers(old);
      hand.do({ do: 'lead', node: successor });
      await hand.tell(
        `${old} leads term ${hand.term(old)}. It is asked to let ${successor} lead, and first sends what ${successor} lacks.`,
        `${old} 是任期 ${hand.term(old)} 的领导者。它被要求让 ${successor} 来领导，先把 ${successor} 缺少的日志发过去。`,
      );
      await hand.until(() => hand.node(successor).role === 'candidate');
      await hand.tell(
        `${successor} has the whole log, and was told to call an election now. Nobody waits for an arc to end.`,
        `${successor} 已有完整的日志，并被告知现在就发起选举。谁也不用等弧线走完。`,
      );
      await hand.until(() => hand.node(successor).role === 'leader');
      await hand.wait(200);
      await tellSuccessor(hand, successor, old);
    },
    shows: ({ lights }) => lights.rule === undefined,
  },
];
