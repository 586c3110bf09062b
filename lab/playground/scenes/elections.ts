/** Scenes of elections. */
import type { NodeMoment } from '../../diagram/moment.ts';
import type { NodeId } from '../../links/links.ts';
import type { PlaygroundScene } from '../scene.ts';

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
      await hand.tell('nobody-leads', { node });
      await hand.until(() => hand.node(node).role === 'pre-candidate');
      await hand.tell('asks-first', { node });
      await hand.until(() => hand.node(node).role === 'candidate');
      await hand.tell('asks-for-votes', { node });
      await hand.until(() => hand.node(node).role === 'leader');
      await hand.tell('has-majority', { node, votes: hand.node(node).votes?.length ?? 0 });
      await hand.leader();
      await hand.wait(250);
      await hand.tell('heartbeats-hold', { node });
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
      await hand.tell('same-time-outs');
      const { nodes, term } = await hand.rivals();
      await hand.tell('two-ask', { nodes, term });
      const later = ({ role, term: next }: NodeMoment): boolean => role === 'candidate' && next > term;
      await hand.until((moment) => moment.nodes.some(later));
      await hand.tell('next-term', { node: hand.now.nodes.find(later)?.id ?? '', lost: term });
      const node = await hand.leader();
      await hand.wait(150);
      await hand.tell('leads', { node });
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
      await hand.tell('leads', { node: old });
      hand.do({ do: 'kill', node: old });
      await hand.wait(40);
      await hand.tell('killed', { node: old });
      const next = await hand.leader(old);
      await hand.tell('elected', { node: next, old });
      hand.do({ do: 'start', node: old }, { do: 'write', node: next, key: 'x', value: 'b' });
      await hand.until(() => hand.node(old).leader === next);
      await hand.wait(150);
      await hand.tell('follows-again', { node: old, leader: next });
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
      await hand.tell('paused', { node: old });
      const next = await hand.leader(old);
      await hand.tell('elected', { node: next, old });
      hand.do({ do: 'write', node: next, key: 'x', value: 'new' });
      await hand.wait(200);
      hand.do({ do: 'resume', node: old }, { do: 'read', node: old, key: 'x' });
      await hand.tell('wakes', { node: old });
      await hand.until(() => hand.node(old).leader === next);
      await hand.wait(200);
      await hand.tell('follows-next', { node: old, leader: next });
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
      await hand.tell('half-deaf', { node: old });
      await hand.until(() => hand.node(old).role !== 'leader');
      await hand.tell('gives-up', { node: old });
      const next = await hand.leader(old);
      hand.do({ do: 'write', node: next, key: 'x', value: 'heard' });
      await hand.wait(200);
      await hand.tell('elected', { node: next, old });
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
      await hand.tell('hands-over', { node: old, next: successor });
      await hand.until(() => hand.node(successor).role === 'candidate');
      await hand.tell('told-to-ask', { node: successor });
      await hand.until(() => hand.node(successor).role === 'leader');
      await hand.wait(200);
      await hand.tell('elected', { node: successor, old });
    },
    shows: ({ lights }) => lights.rule === undefined,
  },
  {
    name: 'two-votes',
    title: { en: 'A node that votes twice', zh: '投了两次票的节点' },
    question: { en: 'Where must a vote stand before it is given?', zh: '投票之前，这一票必须先记录在哪里？' },
    answer: {
      en: 'On the disk. A node that forgets its vote in a crash votes twice as well.',
      zh: '磁盘上。宕机后忘记自己投过票的节点，同样会投两次。',
    },
    section: 'Raft, figure 2',
    lab: 1,
    setup: { electionMs: [400, 450], mutant: 'votes-twice' },
    play: async (hand) => {
      await hand.until(({ nodes }) => nodes.every(({ state }) => state === 'up'));
      await hand.tell('votes-for-all');
      const rivals = await hand.rivals();
      await hand.tell('gets-all-votes', rivals);
      const lead = (node: NodeId): boolean => hand.node(node).role === 'leader';
      await hand.until(() => rivals.nodes.every(lead));
      await hand.tell('two-lead', rivals);
    },
    shows: ({ lights }) => lights.rule !== undefined,
  },
  {
    name: 'short-log-leads',
    title: { en: 'A leader that missed a write', zh: '缺了一次写入的领导者' },
    question: {
      en: 'Which log is newer: the longer one, or the one with the later last term?',
      zh: '哪份日志更新：更长的，还是最后一条任期更大的？',
    },
    answer: {
      en: 'The later last term; length decides only between equal terms.',
      zh: '最后一条任期更大的；任期相同时才比较长度。',
    },
    section: 'Raft §5.4.1',
    lab: 1,
    play: async (hand) => {
      const old = await hand.leader();
      const [behind = '', ...others] = hand.followers(old);
      hand.do({ do: 'break', rule: 'votes-for-any-log' }, { do: 'isolate', node: behind });
      await hand.wait(30);
      hand.do({ do: 'write', node: old, key: 'x', value: 'kept?' });
      const { commitIndex } = hand.node(old);
      await hand.until(() => hand.node(old).commitIndex > commitIndex);
      await hand.tell('written-without', { node: old, value: 'kept?', other: behind });
      await hand.wait(2);
      // The others stand still until the one that is behind asks for their votes.
      for (const node of [old, ...others]) hand.do({ do: node === old ? 'isolate' : 'pause', node });
      hand.do({ do: 'rejoin', node: behind });
      await hand.until(() => hand.node(behind).role === 'pre-candidate');
      await hand.tell('asks-with-old-log', { node: behind });
      for (const node of others) hand.do({ do: 'resume', node });
      const next = await hand.leader(old);
      hand.do({ do: 'read', node: next, key: 'x' });
      await hand.wait(200);
      await hand.tell('read-shows-loss', { node: next });
    },
    shows: ({ lights }) => lights.client !== undefined && lights.rule !== undefined,
  },
];
