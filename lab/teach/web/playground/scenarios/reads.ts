/** Scenarios about what clients observe: stale reads, lost responses and lost writes. */
import type { PlaygroundScenario } from '../scenario.ts';
import { narrateLostWrite } from './sentences.ts';

export const reads: readonly PlaygroundScenario[] = [
  {
    name: 'stale-read',
    title: { en: 'A stale read from a deposed leader', zh: '从已被取代的领导者读到旧值' },
    exercise: {
      en: 'How can a leader confirm that it is still the leader?',
      zh: '领导者怎么知道自己仍然是领导者？',
    },
    solution: {
      en: 'After receiving the read, it sends heartbeats and waits for responses from a majority.',
      zh: '收到读请求之后发送心跳，并等待多数派的响应。',
    },
    section: 'thesis §6.4',
    lab: 4,
    script: async (driver) => {
      driver.do({ do: 'break', rule: 'stale-reads' });
      const old = await driver.leader();
      driver.do({ do: 'write', node: old, key: 'x', value: 'old' });
      await driver.wait(150);
      driver.do({ do: 'isolate', node: old });
      await driver.narrate(
        `x = old is committed. The leader ${old} is isolated, but has not noticed yet.`,
        `x = old 已提交。原来的领导者 ${old} 被隔离，自己并不知情。`,
      );
      const next = await driver.leader(old);
      // The read must follow quickly, before the old leader notices its isolation and steps down.
      driver.do({ do: 'write', node: next, key: 'x', value: 'new' });
      await driver.wait(60);
      driver.do({ do: 'read', node: old, key: 'x' });
      await driver.narrate(
        `${next} leads term ${driver.term(next)} and has committed x = new. Now a client reads x from ${old}.`,
        `${next} 是任期 ${driver.term(next)} 的领导者，已提交 x = new。这时一个客户端向 ${old} 读取 x。`,
      );
      await driver.wait(100);
      await driver.narrate(
        `${old} did not confirm its leadership with a majority, and returned x = old from its local state.`,
        `${old} 没有向多数派确认自己的领导权，就用本地状态返回了 x = old。`,
      );
    },
    isReproduced: ({ alerts }) => alerts.rule !== undefined && alerts.client !== undefined,
  },
  {
    name: 'own-entry-first',
    title: { en: 'A new leader does not know what is committed', zh: '新领导者不知道哪些已提交' },
    exercise: {
      en: 'Why does a new leader first append an entry of its own term?',
      zh: '为什么新领导者要先追加一条自己的日志？',
    },
    solution: {
      en: 'Committing that entry also commits all earlier entries, so the leader’s commit index is then up to date.',
      zh: '这条日志一旦提交，之前的也都提交了，领导者也就知道了。',
    },
    section: 'Raft §8',
    lab: 4,
    // With slow disks, the followers acknowledge the new leader's first entry late, but still respond to
    // heartbeats at once. So the leader can confirm its leadership for a read before it has committed
    // anything.
    setup: { flushMs: 40 },
    script: async (driver) => {
      driver.do({ do: 'break', rule: 'reads-too-early' });
      const old = await driver.leader();
      driver.do({ do: 'write', node: old, key: 'x', value: 'old' });
      await driver.wait(250);
      const followers = driver.followers(old);
      driver.do({ do: 'write', node: old, key: 'x', value: 'new' });
      const { commitIndex } = driver.node(old);
      await driver.until(() => driver.node(old).commitIndex > commitIndex);
      await driver.wait(2);
      driver.do({ do: 'isolate', node: old });
      await driver.narrate(
        `x = new is committed and acknowledged to the client. ${old} is isolated before its followers learn the new commit index.`,
        `x = new 已提交，并已向客户端确认。${old} 在跟随者得知之前就被隔离了。`,
      );
      const next = await driver.winner(followers);
      driver.do({ do: 'read', node: next, key: 'x' });
      await driver.narrate(
        `${next} leads term ${driver.term(next)}. It has the entry, but does not know that the entry is committed. A client reads x.`,
        `${next} 是任期 ${driver.term(next)} 的领导者。它有这条日志，却不知道它已经提交。一个客户端读取 x。`,
      );
      await driver.wait(250);
      await driver.narrate(
        `A correct node would first commit an entry of its own term. ${next} responded immediately and returned x = old.`,
        `正确的节点会先提交一条自己任期的日志。${next} 立刻就返回了 x = old。`,
      );
    },
    isReproduced: ({ alerts }) => alerts.rule !== undefined && alerts.client !== undefined,
  },
  {
    name: 'lost-acknowledgement',
    title: { en: 'A lost response', zh: '丢失的响应' },
    exercise: { en: 'May the client simply send the write again?', zh: '客户端可以直接重发这次写入吗？' },
    solution: {
      en: 'Only with a request id that the cluster deduplicates. Otherwise the write may be applied twice, and overwrite another client’s write the second time.',
      zh: '只有带上供集群去重的请求编号才行；否则可能生效两次，第二次会盖掉别人的写入。',
    },
    section: 'thesis §6.3',
    lab: 5,
    script: async (driver) => {
      const leader = await driver.leader();
      driver.do({ do: 'cut', link: [leader, 'clients'], oneWay: true });
      const entry = driver.node(leader).lastIndex + 1;
      driver.do({ do: 'write', node: leader, key: 'x', value: 'arrived?' });
      await driver.narrate(
        `${leader} leads term ${driver.term(leader)}. A client sends it a write, but all responses to clients are being dropped.`,
        `${leader} 是任期 ${driver.term(leader)} 的领导者。客户端向它发送一次写入，而任何响应都回不到客户端。`,
      );
      await driver.until(() => driver.node(leader).commitIndex >= entry);
      await driver.wait(40);
      await driver.narrate(
        `Entry ${entry} is committed, but the response is lost. For the client the outcome is unknown.`,
        `日志 ${entry} 已提交，但响应丢失了。对客户端来说，结果未知。`,
      );
      await driver.wait(200);
      driver.do({ do: 'heal', link: [leader, 'clients'] }, { do: 'read', node: leader, key: 'x' });
      await driver.wait(150);
      await driver.narrate(
        'A later read shows that the write took effect.',
        '之后的读取表明这次写入生效了。',
      );
    },
    isReproduced: ({ alerts, moments, nowNs }) =>
      alerts.client === undefined &&
      moments.at(nowNs).nodes.every(({ registers }) => registers.get('x') === 'arrived?'),
  },
  {
    name: 'disk-that-forgets',
    title: { en: 'Acknowledged before it is on disk', zh: '落盘之前就确认' },
    exercise: {
      en: 'Would this bug show if the processes were only killed?',
      zh: '如果只是杀掉进程，会暴露这个问题吗？',
    },
    solution: {
      en: 'No. The operating system still has the unflushed data in its page cache. Only a power failure loses it.',
      zh: '不会：操作系统还保留着已写入的数据。只有断电才能看出来。',
    },
    section: 'Raft, figure 2',
    lab: 3,
    setup: { mutant: 'never-flushes' },
    script: async (driver) => {
      const leader = await driver.leader();
      driver.do({ do: 'write', node: leader, key: 'x', value: 'kept?' });
      await driver.wait(200);
      await driver.narrate(
        `These nodes never flush their writes to disk. ${leader} has acknowledged the write x = kept? to a client.`,
        `这些节点从不把写入刷到磁盘。${leader} 已告诉客户端 x = kept? 写好了。`,
      );
      const all = driver.now.nodes.map(({ id }) => id);
      for (const node of all) driver.do({ do: 'cut-power', node });
      await driver.wait(100);
      await driver.narrate(
        'All five nodes lose power, and all unflushed data is lost.',
        '五个节点同时断电。没有落盘的内容都丢了。',
      );
      for (const node of all) driver.do({ do: 'start', node });
      const next = await driver.leader();
      driver.do({ do: 'read', node: next, key: 'x' });
      await driver.wait(100);
      await narrateLostWrite(driver, next);
    },
    isReproduced: ({ alerts }) => alerts.client !== undefined,
  },
];
