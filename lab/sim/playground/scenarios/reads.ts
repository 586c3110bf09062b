/** Scenes of answers: reads, lost answers, and a disk that forgets. */
import type { PlaygroundScene } from '../scenario.ts';
import { tellLoss } from './sentences.ts';

export const reads: readonly PlaygroundScene[] = [
  {
    name: 'stale-read',
    title: { en: 'The read of a deposed leader', zh: '被罢免的领导者答复读请求' },
    question: { en: 'How can a leader know that it still leads?', zh: '领导者怎么知道自己仍然是领导者？' },
    answer: {
      en: 'It asks: after a read has come, a majority must answer a heartbeat.',
      zh: '去问：收到读请求之后，必须有多数节点回应一次心跳。',
    },
    section: 'thesis §6.4',
    lab: 4,
    play: async (hand) => {
      hand.do({ do: 'break', rule: 'stale-reads' });
      const old = await hand.leader();
      hand.do({ do: 'write', node: old, key: 'x', value: 'old' });
      await hand.wait(150);
      hand.do({ do: 'isolate', node: old });
      await hand.tell(
        `x = old is committed. ${old}, which led, is cut off and does not know it.`,
        `x = old 已提交。原来的领导者 ${old} 被隔离，自己并不知情。`,
      );
      const next = await hand.leader(old);
      // Be quick: the old leader soon notices that it is cut off.
      hand.do({ do: 'write', node: next, key: 'x', value: 'new' });
      await hand.wait(60);
      hand.do({ do: 'read', node: old, key: 'x' });
      await hand.tell(
        `${next} leads term ${hand.term(next)} and has committed x = new. Now a client asks ${old} for x.`,
        `${next} 是任期 ${hand.term(next)} 的领导者，已提交 x = new。这时一个客户端向 ${old} 读取 x。`,
      );
      await hand.wait(100);
      await hand.tell(
        `${old} asked nobody whether it still leads, and answered x = old from its memory.`,
        `${old} 没有询问任何节点自己是否仍是领导者，就用内存里的 x = old 作了回答。`,
      );
    },
    shows: ({ lights }) => lights.rule !== undefined && lights.client !== undefined,
  },
  {
    name: 'own-entry-first',
    title: { en: 'A new leader does not know what is committed', zh: '新领导者不知道哪些已提交' },
    question: {
      en: 'Why does a new leader first append an entry of its own?',
      zh: '为什么新领导者要先追加一条自己的日志？',
    },
    answer: {
      en: 'When that one is committed, all before it are, and the leader knows it.',
      zh: '这条日志一旦提交，之前的也都提交了，领导者也就知道了。',
    },
    section: 'Raft §8',
    lab: 4,
    // With a slow disk, the entries of a leader take longer than its heartbeats.
    setup: { flushMs: 40 },
    play: async (hand) => {
      hand.do({ do: 'break', rule: 'reads-too-early' });
      const old = await hand.leader();
      hand.do({ do: 'write', node: old, key: 'x', value: 'old' });
      await hand.wait(250);
      const followers = hand.followers(old);
      hand.do({ do: 'write', node: old, key: 'x', value: 'new' });
      const { commitIndex } = hand.node(old);
      await hand.until(() => hand.node(old).commitIndex > commitIndex);
      await hand.wait(2);
      hand.do({ do: 'isolate', node: old });
      await hand.tell(
        `x = new is committed and answered. ${old} is cut off before its followers learn of that.`,
        `x = new 已提交并答复。${old} 在跟随者得知之前就被隔离了。`,
      );
      const next = await hand.winner(followers);
      hand.do({ do: 'read', node: next, key: 'x' });
      await hand.tell(
        `${next} leads term ${hand.term(next)}. It has the entry, and does not know that it is committed. A client asks for x.`,
        `${next} 是任期 ${hand.term(next)} 的领导者。它有这条日志，却不知道它已经提交。一个客户端读取 x。`,
      );
      await hand.wait(250);
      await hand.tell(
        `A right node would commit an entry of its own term first. ${next} answered at once, with x = old.`,
        `正确的节点会先提交一条自己任期的日志。${next} 立刻就回答了 x = old。`,
      );
    },
    shows: ({ lights }) => lights.rule !== undefined && lights.client !== undefined,
  },
  {
    name: 'lost-acknowledgement',
    title: { en: 'The answer is lost', zh: '丢失的答复' },
    question: { en: 'May the client simply send the write again?', zh: '客户端可以直接重发这次写入吗？' },
    answer: {
      en: 'Only with a name that the cluster remembers; otherwise it may take effect twice, the second time over somebody else’s write.',
      zh: '只有带上集群记得住的编号才行；否则可能生效两次，第二次会盖掉别人的写入。',
    },
    section: 'thesis §6.3',
    lab: 5,
    play: async (hand) => {
      const leader = await hand.leader();
      hand.do({ do: 'cut', link: [leader, 'clients'], oneWay: true });
      const entry = hand.node(leader).lastIndex + 1;
      hand.do({ do: 'write', node: leader, key: 'x', value: 'arrived?' });
      await hand.tell(
        `${leader} leads term ${hand.term(leader)}. A client sends it a write, and no answer will get back to the client.`,
        `${leader} 是任期 ${hand.term(leader)} 的领导者。客户端向它发送一次写入，而任何答复都回不到客户端。`,
      );
      await hand.until(() => hand.node(leader).commitIndex >= entry);
      await hand.wait(40);
      await hand.tell(
        `Entry ${entry} is committed, and its answer is lost. For the client the outcome is unknown.`,
        `日志 ${entry} 已提交，但答复丢失了。对客户端来说，结果未知。`,
      );
      await hand.wait(200);
      hand.do({ do: 'heal', link: [leader, 'clients'] }, { do: 'read', node: leader, key: 'x' });
      await hand.wait(150);
      await hand.tell('A later read shows that the write took effect.', '之后的读取表明这次写入生效了。');
    },
    shows: ({ lights, moments, nowNs }) =>
      lights.client === undefined &&
      moments.at(nowNs).nodes.every(({ registers }) => registers.get('x') === 'arrived?'),
  },
  {
    name: 'disk-that-forgets',
    title: { en: 'Acknowledged before it is on disk', zh: '落盘之前就确认' },
    question: {
      en: 'Would it have shown if only the processes had been killed?',
      zh: '如果只是杀掉进程，会暴露这个问题吗？',
    },
    answer: {
      en: 'No: the operating system keeps what was written. Only a loss of power tells.',
      zh: '不会：操作系统还保留着已写入的数据。只有断电才能看出来。',
    },
    section: 'Raft, figure 2',
    lab: 3,
    setup: { mutant: 'never-flushes' },
    play: async (hand) => {
      const leader = await hand.leader();
      hand.do({ do: 'write', node: leader, key: 'x', value: 'kept?' });
      await hand.wait(200);
      await hand.tell(
        `These nodes never wait for their disks. ${leader} has told a client that x = kept? is written.`,
        `这些节点从不等待磁盘。${leader} 已告诉客户端 x = kept? 写好了。`,
      );
      const all = hand.now.nodes.map(({ id }) => id);
      for (const node of all) hand.do({ do: 'cut-power', node });
      await hand.wait(100);
      await hand.tell(
        'The power of all five fails. Data that was not on a disk is gone.',
        '五个节点同时断电。没有落盘的内容都丢了。',
      );
      for (const node of all) hand.do({ do: 'start', node });
      const next = await hand.leader();
      hand.do({ do: 'read', node: next, key: 'x' });
      await hand.wait(100);
      await tellLoss(hand, next);
    },
    shows: ({ lights }) => lights.client !== undefined,
  },
];
