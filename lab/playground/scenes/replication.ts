/** Scenes of entries: how they travel, and when one is committed. */
import type { NodeId } from '../../links/links.ts';
import type { Experiment } from '../experiment.ts';
import type { Hand, PlaygroundScene } from '../scene.ts';

const hasLights = ({ lights }: Parameters<PlaygroundScene['shows']>[0]): boolean =>
  lights.rule !== undefined || lights.client !== undefined;

/** Whether a node still has an entry that says this. */
const isInALog = ({ moments, nowNs }: Experiment, words: string): boolean =>
  moments.at(nowNs).nodes.some(({ entries }) => entries.some(({ says }) => says.includes(words)));

export const replication: readonly PlaygroundScene[] = [
  {
    name: 'a-write',
    title: { en: 'The way of a write', zh: '一次写入的旅程' },
    question: { en: 'Must the leader wait for the slowest follower?', zh: '领导者要等最慢的跟随者吗？' },
    answer: { en: 'No: a majority is enough.', zh: '不用：多数节点就够了。' },
    section: 'Raft §5.3',
    lab: 2,
    play: async (hand) => {
      const leader = await hand.leader();
      await hand.wait(120);
      const entry = hand.node(leader).lastIndex + 1;
      hand.do({ do: 'write', node: leader, key: 'x', value: '1' });
      await hand.tell('asked', { node: leader, value: '1' });
      await hand.until(() => hand.node(leader).lastIndex >= entry);
      await hand.tell('appended', { node: leader, entry });
      await hand.until(() => hand.node(leader).commitIndex >= entry);
      await hand.tell('committed', { node: leader, entry });
      await hand.until(({ nodes }) => nodes.every(({ registers }) => registers.get('x') === '1'));
      await hand.tell('all-know', { entry });
    },
    shows: ({ lights }) => lights.rule === undefined,
  },
  {
    name: 'too-few',
    title: { en: 'Two of five', zh: '五个里只剩两个' },
    question: { en: 'What is the client told of its write?', zh: '客户端会得到什么样的答复？' },
    answer: {
      en: 'Nothing, or that the outcome is unknown. The entry may still be committed later.',
      zh: '没有答复，或者“结果未知”。这条日志之后仍可能被提交。',
    },
    section: 'Raft §5.3',
    lab: 2,
    play: async (hand) => {
      const leader = await hand.leader();
      const [first = '', ...others] = hand.followers(leader);
      const down = [first, ...others.slice(1)];
      for (const node of down) hand.do({ do: 'kill', node });
      hand.do({ do: 'write', node: leader, key: 'x', value: 'waits' });
      await hand.wait(40);
      await hand.tell('three-down', { node: leader, nodes: down });
      await hand.until(() => hand.node(leader).role !== 'leader');
      await hand.tell('gives-up', { node: leader });
      hand.do({ do: 'start', node: first });
      const next = await hand.leader();
      await hand.wait(200);
      await hand.tell('three-of-five', { node: next, back: first });
    },
    shows: ({ lights }) => lights.rule === undefined,
  },
  {
    name: 'entries-taken-back',
    title: { en: 'Entries are taken back', zh: '被收回的日志' },
    question: { en: 'Was a promise broken?', zh: '有承诺被打破吗？' },
    answer: {
      en: 'No: the two were never committed, and their clients never got an answer.',
      zh: '没有：这两条从未提交，它们的客户端也从未得到答复。',
    },
    section: 'Raft §5.3',
    lab: 2,
    play: async (hand) => {
      const old = await hand.leader();
      await hand.writesAlone(old, 'lost 1', 'lost 2');
      const next = await hand.leader(old);
      for (const value of ['a', 'b', 'c']) hand.do({ do: 'write', node: next, key: 'x', value });
      await hand.wait(200);
      hand.do({ do: 'rejoin', node: old });
      await hand.tell('others-go-on', { node: next, old });
      await hand.until(() => hand.node(old).registers.get('x') !== undefined);
      await hand.wait(100);
      await hand.tell('taken-back', { node: old, leader: next });
    },
    shows: (experiment) => !hasLights(experiment) && !isInALog(experiment, 'lost'),
  },
  {
    name: 'figure-7',
    title: { en: 'Logs that differ (figure 7)', zh: '各不相同的日志（图 7）' },
    question: {
      en: 'How does the leader find the place where a follower’s log differs?',
      zh: '领导者怎样找到跟随者日志开始不同的位置？',
    },
    answer: {
      en: 'With each entry it names the one before it. A follower that has another entry there says no, and the leader goes back.',
      zh: '每次发送都带上前一条日志的位置和任期。跟随者那里对不上就拒绝，领导者便往前退。',
    },
    section: 'Raft §5.3',
    lab: 2,
    play: async (hand) => {
      const first = await hand.leader();
      await hand.writesAlone(first, 'p', 'q', 'r');
      const second = await hand.leader(first);
      hand.do({ do: 'write', node: second, key: 'y', value: '1' });
      await hand.wait(150);
      await hand.writesAlone(second, 's', 't');
      const third = await hand.leader(first, second);
      for (const value of ['2', '3']) hand.do({ do: 'write', node: third, key: 'y', value });
      await hand.wait(200);
      hand.do({ do: 'rejoin', node: first }, { do: 'rejoin', node: second });
      await hand.tell('logs-differ', { node: third, nodes: [first, second] });
      await hand.until(({ nodes }) =>
        nodes.every(({ registers }) => registers.has('y') && !registers.has('x')),
      );
      await hand.wait(100);
      await hand.tell('logs-same', { node: third });
    },
    shows: (experiment) => !hasLights(experiment),
  },
  {
    name: 'figure-8',
    title: { en: 'Counting copies of an old term (figure 8)', zh: '统计旧任期的副本（图 8）' },
    question: {
      en: 'The entry was on a majority. Why could a node without it be elected?',
      zh: '这条日志已经在多数节点上了。为什么没有它的节点还能当选？',
    },
    answer: {
      en: 'Votes compare the last term first, and the entry’s own term is old. Once an entry of the leader’s own term is on a majority, no such node can win. So a leader counts copies only of its own term; the older entries are committed with them.',
      zh: '投票先比较最后一条日志的任期，而这条日志的任期是旧的。只有当领导者自己任期的一条日志也到达多数节点后，那样的节点才无法当选。所以领导者只统计自己任期的副本；更早的日志随之一起提交。',
    },
    section: 'Raft §5.4.2',
    lab: 2,
    setup: { entriesMax: 1 },
    play: async (hand) => {
      hand.do({ do: 'break', rule: 'commits-earlier-terms' });
      await playFigure8(hand);
      const keeps = hand.now.nodes.filter(({ entries }) => entries.some(({ says }) => says.includes('old')));
      await hand.tell('figure-8-lost', { nodes: keeps.map(({ id }) => id) });
    },
    shows: ({ lights }) => lights.rule !== undefined && lights.client !== undefined,
  },
  {
    name: 'figure-8-held',
    title: { en: 'The same, with the rule (figure 8)', zh: '同样的情形，遵守规则（图 8）' },
    question: { en: 'What would have made the old entry safe?', zh: '怎样才能让那条旧日志变得安全？' },
    answer: {
      en: 'One entry of the new leader’s own term on a majority. That is why a new leader appends an empty entry at once.',
      zh: '新领导者自己任期的一条日志到达多数节点。所以新领导者一上任就追加一条空日志。',
    },
    section: 'Raft §8',
    lab: 2,
    setup: { entriesMax: 1 },
    play: async (hand) => {
      await playFigure8(hand);
      await hand.tell('figure-8-kept');
    },
    shows: (experiment) => !hasLights(experiment) && !isInALog(experiment, 'old'),
  },
  {
    name: 'keeps-its-own',
    title: { en: 'A follower that keeps its own entries', zh: '不肯让步的跟随者' },
    question: {
      en: 'Which entries must a follower delete, and which never?',
      zh: '跟随者必须删除哪些日志，又绝不能删除哪些？',
    },
    answer: {
      en: 'From the first that conflicts with the leader’s on, and no others: a late message may name old entries.',
      zh: '从第一条与领导者冲突的开始全部删除，其余一条都不能删：迟到的消息可能提到旧的日志。',
    },
    section: 'Raft §5.3',
    lab: 2,
    setup: { mutant: 'never-truncates' },
    play: async (hand) => {
      const old = await hand.leader();
      await hand.writesAlone(old, 'mine 1', 'mine 2', 'mine 3');
      const next = await hand.leader(old);
      for (const value of ['a', 'b']) hand.do({ do: 'write', node: next, key: 'x', value });
      await hand.wait(200);
      hand.do({ do: 'rejoin', node: old });
      await hand.tell('others-go-on', { node: next, old });
      await hand.until(() => hand.experiment.lights.rule !== undefined);
      await hand.wait(400);
      await hand.tell('keeps-its-own', { node: old, leader: next });
    },
    shows: ({ lights }) => lights.rule !== undefined,
  },
];

/** Figure 8 of the paper, from (a) to (d): the first leader is its S1, and the second its S5. */
async function playFigure8(hand: Hand): Promise<void> {
  const isolate = (...nodes: readonly NodeId[]): void =>
    nodes.forEach((node) => hand.do({ do: 'isolate', node }));
  const rejoin = (...nodes: readonly NodeId[]): void =>
    nodes.forEach((node) => hand.do({ do: 'rejoin', node }));
  const first = await hand.leader();
  const [partner = '', ...others] = hand.followers(first);
  await hand.wait(150);
  // (a) An entry reaches one follower.
  for (const node of others) hand.do({ do: 'cut', link: [first, node] });
  hand.do({ do: 'write', node: first, key: 'x', value: 'old' });
  const entry = hand.node(first).lastIndex + 1;
  await hand.until(() => hand.node(partner).flushedIndex >= entry);
  isolate(first, partner);
  await hand.tell('figure-8-a', { node: first, other: partner, entry });
  for (const node of others) hand.do({ do: 'heal', link: [first, node] });
  // (b) Another node is elected, and has an entry that nobody else gets.
  const leads = (node: NodeId): boolean => hand.node(node).role === 'leader';
  await hand.until(() => others.some(leads));
  const second = others.find(leads) ?? '';
  isolate(second);
  await hand.until(() => hand.node(second).flushedIndex >= entry);
  await hand.tell('figure-8-b', { node: second });
  // (c) The first leads again, and its old entry reaches a majority.
  rejoin(first);
  const rest = others.filter((node) => node !== second);
  const hasOld = (node: NodeId): boolean => hand.node(node).entries.some(({ says }) => says.includes('old'));
  await hand.until(() => rest.every((node) => hasOld(node) && hand.node(node).flushedIndex >= entry));
  await hand.tell('figure-8-c', { node: first, entry });
  await hand.until(
    () =>
      hand.node(first).commitIndex >= entry ||
      hand.now.passages.every(({ from, topic }) => from === first || topic !== 'answer'),
  );
  await hand.wait(2);
  await hand.tell(hand.node(first).commitIndex >= entry ? 'figure-8-counted' : 'figure-8-waits', {
    node: first,
  });
  // (d) The second is elected, since its last term is later.
  isolate(first);
  rejoin(second);
  await hand.until(() => leads(second) && hand.node(second).commitIndex > entry);
  await hand.tell('figure-8-d', { node: second, entry });
  hand.do({ do: 'read', node: second, key: 'x' });
  rejoin(first, partner);
  await hand.wait(400);
}
