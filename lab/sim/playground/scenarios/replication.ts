/** Scenes of entries: how they travel, and when one is committed. */
import type { NodeMoment } from '../../../results/diagram/moment.ts';
import type { NodeId } from '../../../formats/history/history.ts';
import { names } from '../../../results/story/text.ts';
import type { Experiment } from '../experiment.ts';
import type { Hand, PlaygroundScene } from '../scenario.ts';
import { tellGivingUp, tellReturn } from './sentences.ts';

const hasLights = ({ lights }: Experiment): boolean =>
  lights.rule !== undefined || lights.client !== undefined;

/** Whether the node has an entry that says this. */
const holds = ({ entries }: NodeMoment, words: string): boolean =>
  entries.some(({ says }) => says.includes(words));

const isInALog = ({ moments, nowNs }: Experiment, words: string): boolean =>
  moments.at(nowNs).nodes.some((node) => holds(node, words));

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
      await hand.tell(
        `${leader} leads term ${hand.term(leader)}. A client asks it to write x = 1.`,
        `${leader} 是任期 ${hand.term(leader)} 的领导者。一个客户端请它写入 x = 1。`,
      );
      await hand.until(() => hand.node(leader).lastIndex >= entry);
      await hand.tell(
        `${leader} appends entry ${entry} and sends it to all. It is pale in the logs: not committed yet.`,
        `${leader} 追加日志 ${entry} 并发给所有节点。日志里它是浅色的：尚未提交。`,
      );
      await hand.until(() => hand.node(leader).commitIndex >= entry);
      await hand.tell(
        `Entry ${entry} is on the disks of a majority. ${leader} commits it, and answers the client.`,
        `日志 ${entry} 已经在多数节点的磁盘上。${leader} 提交了它，并回答客户端。`,
      );
      await hand.until(({ nodes }) => nodes.every(({ registers }) => registers.get('x') === '1'));
      await hand.tell(
        `With the next message the others learn that entry ${entry} is committed, and apply it.`,
        `其他节点从下一条消息得知日志 ${entry} 已经提交，并应用它。`,
      );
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
      await hand.tell(
        `${names(down).en} are down. ${leader} takes a write, and with two of five it cannot commit it.`,
        `${names(down).zh} 宕机。${leader} 接受了一次写入，但五个里只有两个节点，无法提交。`,
      );
      await hand.until(() => hand.node(leader).role !== 'leader');
      await tellGivingUp(hand, leader);
      hand.do({ do: 'start', node: first });
      const next = await hand.leader();
      await hand.wait(200);
      await hand.tell(
        `${first} is back. Three of five are a majority: ${next} leads term ${hand.term(next)}, and the cluster serves again.`,
        `${first} 回来了。五个中的三个就是多数：${next} 是任期 ${hand.term(next)} 的领导者，集群恢复服务。`,
      );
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
      await tellReturn(hand, next, old);
      await hand.until(() => hand.node(old).registers.get('x') !== undefined);
      await hand.wait(100);
      await hand.tell(
        `The entries of ${old} gave way to those of ${next}. They were never committed, and no client was told that they were.`,
        `${old} 的日志让位给了 ${next} 的日志。它们从未提交，也没有客户端被告知它们已提交。`,
      );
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
      await hand.tell(
        `${third} leads term ${hand.term(third)}. The logs differ, as in figure 7. Now ${names([first, second]).en} are connected again.`,
        `${third} 是任期 ${hand.term(third)} 的领导者。各节点的日志不同，就像图 7。现在 ${names([first, second]).zh} 重新连上。`,
      );
      await hand.until(({ nodes }) =>
        nodes.every(({ registers }) => registers.has('y') && !registers.has('x')),
      );
      await hand.wait(100);
      await hand.tell(
        `${third} went back in each log to the last entry on which both agree, and sent what follows it. All logs are the same.`,
        `${third} 在每份日志中退到双方一致的最后一条，再发送其后的内容。所有日志都一致了。`,
      );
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
      const keepers = hand.now.nodes.filter((node) => holds(node, 'old')).map(({ id }) => id);
      await hand.tell(
        `A client reads x, and its acknowledged write is gone. Only ${names(keepers).en} took it for committed and will not give it up; every other log has the new entry.`,
        `客户端读取 x，已经确认的写入不见了。只有 ${names(keepers).zh} 认为它已提交，不肯放弃；其他日志里都是新的条目。`,
      );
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
      await hand.tell(
        'The old entry is gone from every log. That is allowed: nobody was told that it was committed.',
        '旧日志从所有节点上消失了。这是允许的：没有谁被告知它已提交。',
      );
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
      await tellReturn(hand, next, old);
      await hand.until(() => hand.experiment.lights.rule !== undefined);
      await hand.wait(400);
      await hand.tell(
        `${next} sends ${old} other entries for the same places, and here ${old} keeps its own. Their logs differ for good.`,
        `${next} 为相同的位置向 ${old} 发送别的日志，而这里 ${old} 保留自己的。两份日志从此不同。`,
      );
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
  await hand.tell(
    `(a) ${first} leads term ${hand.term(first)}. Its entry ${entry} reaches only ${partner}, and then both are cut off.`,
    `（a）${first} 是任期 ${hand.term(first)} 的领导者。它的日志 ${entry} 只到达了 ${partner}，随后这两个节点都被隔离。`,
  );
  for (const node of others) hand.do({ do: 'heal', link: [first, node] });
  // (b) Another node is elected, and has an entry that nobody else gets.
  const second = await hand.winner(others);
  isolate(second);
  await hand.until(() => hand.node(second).flushedIndex >= entry);
  await hand.tell(
    `(b) ${second} leads term ${hand.term(second)}. In the same place it has an entry of its own, which nobody else gets.`,
    `（b）${second} 是任期 ${hand.term(second)} 的领导者。它在相同的位置有自己的一条日志，别的节点都没有收到。`,
  );
  // (c) The first leads again, and its old entry reaches a majority.
  rejoin(first);
  const rest = others.filter((node) => node !== second);
  await hand.until(() =>
    rest.every((node) => holds(hand.node(node), 'old') && hand.node(node).flushedIndex >= entry),
  );
  await hand.tell(
    `(c) Now ${first} leads term ${hand.term(first)}, and sends its old entry ${entry} on. A majority has it.`,
    `（c）${first} 在任期 ${hand.term(first)} 再次成为领导者，继续发送旧的日志 ${entry}。现在多数节点都有它。`,
  );
  await hand.until(
    () =>
      hand.node(first).commitIndex >= entry ||
      hand.now.passages.every(({ from, topic }) => from === first || topic !== 'answer'),
  );
  await hand.wait(2);
  if (hand.node(first).commitIndex >= entry)
    await hand.tell(
      `Here ${first} counts the copies and commits the old entry. The client is told that its write took effect.`,
      `这里 ${first} 统计了副本，提交了这条旧日志。客户端得知写入已生效。`,
    );
  else
    await hand.tell(
      `${first} does not count copies of an earlier term. It waits for an entry of its own term, and has promised nothing.`,
      `${first} 不统计旧任期的副本。它要等自己任期的一条日志，还没有作出任何承诺。`,
    );
  // (d) The second is elected, since its last term is later.
  isolate(first);
  rejoin(second);
  await hand.until(() => hand.node(second).role === 'leader' && hand.node(second).commitIndex > entry);
  await hand.tell(
    `(d) ${second} leads term ${hand.term(second)}: its last entry has a later term than the old one. It replaces entry ${entry}.`,
    `（d）${second} 是任期 ${hand.term(second)} 的领导者：它最后一条日志的任期比那条旧日志更大。它替换了日志 ${entry}。`,
  );
  hand.do({ do: 'read', node: second, key: 'x' });
  rejoin(first, partner);
  await hand.wait(400);
}
