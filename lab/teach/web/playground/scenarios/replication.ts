/** Scenarios about log replication and commitment. */
import type { NodeMoment } from '../../../../explain/diagram/moment.ts';
import type { NodeId } from '../../../../formats/history/history.ts';
import { names } from '../../../../explain/story/text.ts';
import type { Experiment } from '../experiment.ts';
import type { ScenarioDriver, PlaygroundScenario } from '../scenario.ts';
import { narrateStepDown, narrateReconnect } from './sentences.ts';

const hasAlerts = ({ alerts }: Experiment): boolean =>
  alerts.rule !== undefined || alerts.client !== undefined;

/** Returns whether the node's log has a write of the value. */
const hasEntry = ({ entries }: NodeMoment, value: string): boolean =>
  entries.some(({ values = [] }) => values.includes(value));

const isInALog = ({ moments, nowNs }: Experiment, value: string): boolean =>
  moments.at(nowNs).nodes.some((node) => hasEntry(node, value));

export const replication: readonly PlaygroundScenario[] = [
  {
    name: 'a-write',
    title: { en: 'Replicating a write', zh: '一次写入的旅程' },
    exercise: { en: 'Must the leader wait for the slowest follower?', zh: '领导者要等最慢的跟随者吗？' },
    solution: { en: 'No: a majority is enough.', zh: '不用：多数节点就够了。' },
    section: 'Raft §5.3',
    lab: 2,
    script: async (driver) => {
      const leader = await driver.leader();
      await driver.wait(120);
      const entry = driver.node(leader).lastIndex + 1;
      driver.do({ do: 'write', node: leader, key: 'x', value: '1' });
      await driver.narrate(
        `${leader} leads term ${driver.term(leader)}. A client sends it the write x = 1.`,
        `${leader} 是任期 ${driver.term(leader)} 的领导者。一个客户端请它写入 x = 1。`,
      );
      await driver.until(() => driver.node(leader).lastIndex >= entry);
      await driver.narrate(
        `${leader} appends entry ${entry} and sends it to all followers. The entry is shown pale because it is not committed yet.`,
        `${leader} 追加日志 ${entry} 并发给所有节点。日志里它是浅色的：尚未提交。`,
      );
      await driver.until(() => driver.node(leader).commitIndex >= entry);
      await driver.narrate(
        `A majority has entry ${entry} on disk. ${leader} commits it and responds to the client.`,
        `日志 ${entry} 已经在多数节点的磁盘上。${leader} 提交了它，并响应客户端。`,
      );
      await driver.until(({ nodes }) => nodes.every(({ registers }) => registers.get('x') === '1'));
      await driver.narrate(
        `The followers learn from the next message that entry ${entry} is committed, and apply it.`,
        `其他节点从下一条消息得知日志 ${entry} 已经提交，并应用它。`,
      );
    },
    isReproduced: ({ alerts }) => alerts.rule === undefined,
  },
  {
    name: 'too-few',
    title: { en: 'Only two of five nodes are up', zh: '五个里只剩两个' },
    exercise: { en: 'What response does the client get for its write?', zh: '客户端会得到什么样的响应？' },
    solution: {
      en: 'None, or an error saying that the outcome is unknown. The entry may still be committed later.',
      zh: '没有响应，或者“结果未知”。这条日志之后仍可能被提交。',
    },
    section: 'Raft §5.3',
    lab: 2,
    script: async (driver) => {
      const leader = await driver.leader();
      const [first = '', ...others] = driver.followers(leader);
      const down = [first, ...others.slice(1)];
      for (const node of down) driver.do({ do: 'kill', node });
      driver.do({ do: 'write', node: leader, key: 'x', value: 'waits' });
      await driver.wait(40);
      await driver.narrate(
        `${names(down).en} are down. ${leader} accepts a write, but cannot commit it with only two of five nodes.`,
        `${names(down).zh} 宕机。${leader} 接受了一次写入，但五个里只有两个节点，无法提交。`,
      );
      await driver.until(() => driver.node(leader).role !== 'leader');
      await narrateStepDown(driver, leader);
      driver.do({ do: 'start', node: first });
      const next = await driver.leader();
      await driver.wait(200);
      await driver.narrate(
        `${first} restarts, and three of five nodes are a majority. ${next} leads term ${driver.term(next)}, and the cluster is available again.`,
        `${first} 回来了。五个中的三个就是多数：${next} 是任期 ${driver.term(next)} 的领导者，集群恢复服务。`,
      );
    },
    isReproduced: ({ alerts }) => alerts.rule === undefined,
  },
  {
    name: 'entries-taken-back',
    title: { en: 'Uncommitted entries are overwritten', zh: '未提交的日志被覆盖' },
    exercise: {
      en: 'Does overwriting these entries violate a guarantee?',
      zh: '覆盖这些日志违反了什么保证吗？',
    },
    solution: {
      en: 'No. The two entries were never committed, and their writes were never acknowledged.',
      zh: '没有：这两条从未提交，它们的客户端也从未得到确认。',
    },
    section: 'Raft §5.3',
    lab: 2,
    script: async (driver) => {
      const old = await driver.leader();
      await driver.isolateAndWrite(old, 'lost 1', 'lost 2');
      const next = await driver.leader(old);
      for (const value of ['a', 'b', 'c']) driver.do({ do: 'write', node: next, key: 'x', value });
      await driver.wait(200);
      driver.do({ do: 'rejoin', node: old });
      await narrateReconnect(driver, next, old);
      await driver.until(() => driver.node(old).registers.get('x') !== undefined);
      await driver.wait(100);
      await driver.narrate(
        `${next} has overwritten the conflicting entries of ${old}. They were never committed or acknowledged to a client.`,
        `${old} 的日志被 ${next} 的日志覆盖。它们从未提交，也没有客户端被告知它们已提交。`,
      );
    },
    isReproduced: (experiment) =>
      !hasAlerts(experiment) && !['lost 1', 'lost 2'].some((value) => isInALog(experiment, value)),
  },
  {
    name: 'figure-7',
    title: { en: 'Diverged logs (figure 7)', zh: '各不相同的日志（图 7）' },
    exercise: {
      en: 'How does the leader find the index at which a follower’s log diverges?',
      zh: '领导者怎样找到跟随者日志开始不同的位置？',
    },
    solution: {
      en: 'Every AppendEntries request carries the index and term of the preceding entry. If they do not match, the follower rejects it, and the leader retries from an earlier index.',
      zh: '每次发送都带上前一条日志的位置和任期。跟随者那里对不上就拒绝，领导者便往前退。',
    },
    section: 'Raft §5.3',
    lab: 2,
    script: async (driver) => {
      const first = await driver.leader();
      await driver.isolateAndWrite(first, 'p', 'q', 'r');
      const second = await driver.leader(first);
      driver.do({ do: 'write', node: second, key: 'y', value: '1' });
      await driver.wait(150);
      await driver.isolateAndWrite(second, 's', 't');
      const third = await driver.leader(first, second);
      for (const value of ['2', '3']) driver.do({ do: 'write', node: third, key: 'y', value });
      await driver.wait(200);
      driver.do({ do: 'rejoin', node: first }, { do: 'rejoin', node: second });
      await driver.narrate(
        `${third} leads term ${driver.term(third)}. The logs differ, as in figure 7. Now ${names([first, second]).en} are reconnected.`,
        `${third} 是任期 ${driver.term(third)} 的领导者。各节点的日志不同，就像图 7。现在 ${names([first, second]).zh} 重新连上。`,
      );
      await driver.until(({ nodes }) =>
        nodes.every(({ registers }) => registers.has('y') && !registers.has('x')),
      );
      await driver.wait(100);
      await driver.narrate(
        `For each follower, ${third} found the last matching entry and sent the entries after it. All logs are now identical.`,
        `${third} 在每份日志中退到双方一致的最后一条，再发送其后的内容。所有日志都一致了。`,
      );
    },
    isReproduced: (experiment) => !hasAlerts(experiment),
  },
  {
    name: 'figure-8',
    title: {
      en: 'Committing an old-term entry by counting replicas (figure 8)',
      zh: '统计旧任期的副本（图 8）',
    },
    exercise: {
      en: 'The entry was on a majority. Why could a node without it be elected?',
      zh: '这条日志已经在多数节点上了。为什么没有它的节点还能当选？',
    },
    solution: {
      en: 'Voters compare the term of the last entry first, and this entry’s term is old. A node without the entry can therefore win, until an entry of the leader’s current term is on a majority. That is why a leader counts replicas only for entries of its current term; earlier entries are committed along with them.',
      zh: '投票先比较最后一条日志的任期，而这条日志的任期是旧的。只有当领导者自己任期的一条日志也到达多数节点后，那样的节点才无法当选。所以领导者只统计自己任期的副本；更早的日志随之一起提交。',
    },
    section: 'Raft §5.4.2',
    lab: 2,
    setup: { entriesMax: 1 },
    script: async (driver) => {
      driver.do({ do: 'break', rule: 'commits-earlier-terms' });
      await runFigure8(driver);
      const holders = driver.now.nodes.filter((node) => hasEntry(node, 'old')).map(({ id }) => id);
      await driver.narrate(
        `A client reads x, and its acknowledged write is gone. Only ${names(holders).en} considered the old entry committed and kept it. All other logs have the new entry.`,
        `客户端读取 x，已经确认的写入不见了。只有 ${names(holders).zh} 认为它已提交，不肯放弃；其他日志里都是新的条目。`,
      );
    },
    isReproduced: ({ alerts }) => alerts.rule !== undefined && alerts.client !== undefined,
  },
  {
    name: 'figure-8-held',
    title: { en: 'Figure 8 with the correct commit rule', zh: '同样的情形，遵守规则（图 8）' },
    exercise: { en: 'What would have made the old entry safe?', zh: '怎样才能让那条旧日志变得安全？' },
    solution: {
      en: 'Replicating an entry of the leader’s current term to a majority. That is why a new leader immediately appends a no-op entry.',
      zh: '新领导者自己任期的一条日志到达多数节点。所以新领导者一上任就追加一条空日志。',
    },
    section: 'Raft §8',
    lab: 2,
    setup: { entriesMax: 1 },
    script: async (driver) => {
      await runFigure8(driver);
      await driver.narrate(
        'The old entry is gone from every log. That is safe, because it was never committed or acknowledged.',
        '旧日志从所有节点上消失了。这是允许的：没有谁被告知它已提交。',
      );
    },
    isReproduced: (experiment) => !hasAlerts(experiment) && !isInALog(experiment, 'old'),
  },
  {
    name: 'keeps-its-own',
    title: { en: 'A follower that keeps conflicting entries', zh: '保留冲突日志的跟随者' },
    exercise: {
      en: 'Which entries must a follower delete, and which must it keep?',
      zh: '跟随者必须删除哪些日志，又绝不能删除哪些？',
    },
    solution: {
      en: 'It must delete the first entry that conflicts with the leader’s, and all later ones. It must keep all other entries, even those missing from the request, because the request may be an old one that was delayed.',
      zh: '从第一条与领导者冲突的开始全部删除，其余一条都不能删：迟到的消息可能提到旧的日志。',
    },
    section: 'Raft §5.3',
    lab: 2,
    setup: { mutant: 'never-truncates' },
    script: async (driver) => {
      const old = await driver.leader();
      await driver.isolateAndWrite(old, 'mine 1', 'mine 2', 'mine 3');
      const next = await driver.leader(old);
      for (const value of ['a', 'b']) driver.do({ do: 'write', node: next, key: 'x', value });
      await driver.wait(200);
      driver.do({ do: 'rejoin', node: old });
      await narrateReconnect(driver, next, old);
      await driver.until(() => driver.experiment.alerts.rule !== undefined);
      await driver.wait(400);
      await driver.narrate(
        `${next} sends different entries for the same indexes, but ${old} keeps its own. Their logs have diverged permanently.`,
        `${next} 为相同的位置向 ${old} 发送别的日志，而这里 ${old} 保留自己的。两份日志从此不同。`,
      );
    },
    isReproduced: ({ alerts }) => alerts.rule !== undefined,
  },
];

/**
 * Runs steps (a) to (d) of figure 8 in the Raft paper. The node `first` is S1 in the figure, and `second` is
 * S5.
 */
async function runFigure8(driver: ScenarioDriver): Promise<void> {
  const isolate = (...nodes: readonly NodeId[]): void =>
    nodes.forEach((node) => driver.do({ do: 'isolate', node }));
  const rejoin = (...nodes: readonly NodeId[]): void =>
    nodes.forEach((node) => driver.do({ do: 'rejoin', node }));
  const first = await driver.leader();
  const [partner = '', ...others] = driver.followers(first);
  await driver.wait(150);
  // (a) An entry reaches one follower.
  for (const node of others) driver.do({ do: 'cut', link: [first, node] });
  driver.do({ do: 'write', node: first, key: 'x', value: 'old' });
  const entry = driver.node(first).lastIndex + 1;
  await driver.until(() => driver.node(partner).flushedIndex >= entry);
  isolate(first, partner);
  await driver.narrate(
    `(a) ${first} leads term ${driver.term(first)}. Its entry ${entry} reaches only ${partner}, and then both are isolated.`,
    `（a）${first} 是任期 ${driver.term(first)} 的领导者。它的日志 ${entry} 只到达了 ${partner}，随后这两个节点都被隔离。`,
  );
  for (const node of others) driver.do({ do: 'heal', link: [first, node] });
  // (b) Another node is elected, and appends an entry that it cannot replicate.
  const second = await driver.winner(others);
  isolate(second);
  await driver.until(() => driver.node(second).flushedIndex >= entry);
  await driver.narrate(
    `(b) ${second} leads term ${driver.term(second)}. It appends a different entry at the same index, but cannot replicate it.`,
    `（b）${second} 是任期 ${driver.term(second)} 的领导者。它在相同的位置有自己的一条日志，别的节点都没有收到。`,
  );
  // (c) The first leader is re-elected, and its old entry reaches a majority.
  rejoin(first);
  const rest = others.filter((node) => node !== second);
  await driver.until(() =>
    rest.every((node) => hasEntry(driver.node(node), 'old') && driver.node(node).flushedIndex >= entry),
  );
  await driver.narrate(
    `(c) Now ${first} leads term ${driver.term(first)}, and replicates its old entry ${entry} to a majority.`,
    `（c）${first} 在任期 ${driver.term(first)} 再次成为领导者，继续发送旧的日志 ${entry}。现在多数节点都有它。`,
  );
  await driver.until(
    () =>
      driver.node(first).commitIndex >= entry ||
      driver.now.transmissions.every(({ from, topic }) => from === first || topic !== 'answer'),
  );
  await driver.wait(2);
  if (driver.node(first).commitIndex >= entry)
    await driver.narrate(
      `With the rule disabled, ${first} counts the replicas, commits the old entry and acknowledges the write to the client.`,
      `规则已被禁用，${first} 统计了副本，提交了这条旧日志。客户端得知写入已生效。`,
    );
  else
    await driver.narrate(
      `${first} does not commit an entry of an earlier term by counting replicas. It waits for an entry of its own term, and has not acknowledged the write.`,
      `${first} 不统计旧任期的副本。它要等自己任期的一条日志，还没有确认这次写入。`,
    );
  // (d) The second leader is re-elected, because its last entry has a later term.
  isolate(first);
  rejoin(second);
  await driver.until(() => driver.node(second).role === 'leader' && driver.node(second).commitIndex > entry);
  await driver.narrate(
    `(d) ${second} leads term ${driver.term(second)}, because its last entry has a later term than the old entry. It overwrites entry ${entry}.`,
    `（d）${second} 是任期 ${driver.term(second)} 的领导者：它最后一条日志的任期比那条旧日志更大。它替换了日志 ${entry}。`,
  );
  driver.do({ do: 'read', node: second, key: 'x' });
  rejoin(first, partner);
  await driver.wait(400);
}
