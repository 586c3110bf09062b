/** Scenes of nodes that come and go. */
import type { Moment } from '../../diagram/moment.ts';
import type { NodeId } from '../../links/links.ts';
import type { PlaygroundScene } from '../scene.ts';

export const membership: readonly PlaygroundScene[] = [
  {
    name: 'joiner-by-snapshot',
    title: { en: 'A new node gets a snapshot', zh: '新节点收到快照' },
    question: { en: 'Why does it not vote from the first moment on?', zh: '为什么它不能一加入就投票？' },
    answer: {
      en: 'A voter without a log counts for the majority and helps nobody to reach it: writes would stand still.',
      zh: '没有日志的投票节点要计入多数，却帮不上忙：写入会停顿。',
    },
    section: 'thesis §4.2.1',
    lab: 5,
    setup: { voters: ['n1', 'n2', 'n3'], rate: 60, snapshotEntries: 20 },
    play: async (hand) => {
      await hand.leader();
      await hand.wait(1_500);
      const node = await hand.leader();
      await hand.tell('logs-cut', { node });
      hand.do({ do: 'voters', nodes: ['n1', 'n2', 'n3', 'n4'] });
      await hand.until(() => hand.node('n4').snapshotIndex > 0);
      await hand.tell('snapshot-first', { node: 'n4', entry: hand.node('n4').snapshotIndex });
      await hand.until(() => hand.node('n4').voters.includes('n4') && hand.node('n4').role === 'follower');
      await hand.wait(150);
      await hand.tell('caught-up', { node: 'n4' });
    },
    shows: ({ moments, nowNs }) => (moments.at(nowNs).nodes[3]?.snapshotIndex ?? 0) > 0,
  },
  {
    name: 'joint-consensus',
    title: { en: 'Two configurations at once', zh: '联合共识' },
    question: { en: 'Why not switch from one to the other in one step?', zh: '为什么不一步切换过去？' },
    answer: {
      en: 'Nodes switch at different times, and two majorities without a common node could decide differently.',
      zh: '各节点切换的时刻不同，两个没有公共节点的多数派可能作出不同的决定。',
    },
    section: 'Raft §6',
    lab: 6,
    setup: { voters: ['n1', 'n2', 'n3'], rate: 10 },
    play: async (hand) => {
      const node = await hand.leader();
      const before = hand.node(node).voters;
      const after = ['n3', 'n4', 'n5'];
      await hand.wait(200);
      await hand.tell('to-be-replaced', { node, before, after });
      hand.do({ do: 'voters', nodes: after });
      await hand.until(() => hand.node(node).outgoing.length > 0);
      await hand.tell('both-in-force', { node, before, after });
      await hand.until(({ nodes }) =>
        nodes.some(
          ({ role, voters, outgoing }) => role === 'leader' && outgoing.length === 0 && voters.includes('n5'),
        ),
      );
      await hand.leader();
      await hand.wait(200);
      await hand.tell('one-in-force', { after });
    },
    shows: ({ lights }) => lights.rule === undefined && lights.client === undefined,
  },
  {
    name: 'swap-at-once',
    title: { en: 'Two voters replaced in one step', zh: '一步更换两个投票节点' },
    question: { en: 'How many voters may be changed in one step?', zh: '一步最多可以更换几个投票节点？' },
    answer: {
      en: 'One: then any two majorities, old and new, share a node.',
      zh: '一个：这样新旧任意两个多数派总有公共节点。',
    },
    section: 'thesis §4.1',
    lab: 6,
    setup: { voters: ['n1', 'n2', 'n3'], mutant: 'swaps-voters-at-once' },
    play: async (hand) => {
      const leader = await hand.leader();
      hand.do({ do: 'write', node: leader, key: 'x', value: 'before' });
      await hand.wait(200);
      const old = hand.followers(leader);
      const side = [leader, 'n4', 'n5'];
      hand.do({ do: 'voters', nodes: side });
      await hand.until(() => hand.node(leader).voters.includes('n5'));
      for (const from of old) for (const to of side) hand.do({ do: 'cut', link: [from, to] });
      await hand.tell('changed-at-once', { node: leader, after: side, old });
      const leads = (node: NodeId): boolean => hand.node(node).role === 'leader';
      await hand.until(() => old.some(leads));
      const other = old.find(leads) ?? '';
      await hand.tell('old-side-elects', { node: other, old });
      hand.do({ do: 'write', node: leader, key: 'x', value: 'one side' });
      await hand.wait(300);
      await hand.tell('both-commit', { entry: hand.node(leader).commitIndex });
    },
    shows: ({ lights }) => lights.rule !== undefined,
  },
  {
    name: 'bug-of-2015',
    title: { en: 'The single-server bug of 2015', zh: '2015 年的单节点变更漏洞' },
    question: {
      en: 'What does the entry of its own term have to do with it?',
      zh: '这和自己任期的那条日志有什么关系？',
    },
    answer: {
      en: 'Once it is committed by the old majority, the unfinished change of the leader before can no longer win.',
      zh: '它一旦由旧的多数派提交，前任领导者未完成的变更就再也不可能胜出了。',
    },
    section: 'raft-dev, 2015',
    lab: 6,
    setup: { voters: ['n1', 'n2', 'n3', 'n4'] },
    play: async (hand) => {
      hand.do({ do: 'break', rule: 'changes-too-early' });
      const first = await hand.leader();
      const others = hand.followers(first);
      await hand.wait(200);
      hand.do({ do: 'voters', nodes: ['n1', 'n2', 'n3', 'n4', 'n5'] });
      const hasAdded = (): boolean => hand.node(first).entries.some(({ says }) => says.includes('n5'));
      await hand.until(hasAdded);
      hand.do({ do: 'isolate', node: first });
      await hand.tell('adds-and-vanishes', { node: first });
      const leads = (node: NodeId): boolean => hand.node(node).role === 'leader';
      await hand.until(() => others.some(leads));
      const next = others.find(leads) ?? '';
      // Without a majority it can commit nothing yet.
      const [friend = ''] = others.filter((node) => node !== next);
      hand.do({ do: 'isolate', node: friend }, { do: 'voters', nodes: others.toSorted() });
      await hand.until(() => hand.experiment.lights.rule !== undefined);
      await hand.tell('removes-too-early', { node: next });
      hand.do({ do: 'rejoin', node: friend });
      await hand.wait(400);
      await hand.tell('two-changes');
    },
    shows: ({ lights }) => lights.rule !== undefined,
  },
  {
    name: 'removed-comes-back',
    title: { en: 'A removed node comes back', zh: '被移除的节点回来了' },
    question: { en: 'What would happen if they took part?', zh: '如果它们理会，会怎样？' },
    answer: {
      en: 'Each attempt would raise the term and depose a leader that serves well.',
      zh: '每次尝试都会抬高任期，把正常工作的领导者赶下台。',
    },
    section: 'Raft §6',
    lab: 6,
    play: async (hand) => {
      const leader = await hand.leader();
      const [removed = '', ...others] = hand.followers(leader);
      hand.do({ do: 'isolate', node: removed });
      hand.do({ do: 'voters', nodes: [leader, ...others] });
      await hand.until(() => !hand.node(leader).voters.includes(removed));
      await hand.wait(600);
      const { term } = hand.node(leader);
      await hand.tell('removed-unaware', { node: removed, leader, term });
      hand.do({ do: 'rejoin', node: removed });
      const asks = ({ passages }: Moment): boolean =>
        passages.some(({ from, topic }) => from === removed && topic === 'election');
      await hand.until(asks);
      await hand.tell('asks-in-vain', { node: removed });
      await hand.wait(1_000);
      await hand.tell('not-disturbed', { leader, term: hand.node(leader).term });
    },
    shows: ({ lights, moments, nowNs }) =>
      lights.rule === undefined &&
      moments.at(nowNs).nodes.some(({ role, term }) => role === 'leader' && term === 1),
  },
];
