/** Scenes of nodes that give a vote which they must refuse. */
import { names } from '../../../results/story/text.ts';
import type { PlaygroundScene } from '../scenario.ts';
import { tellLoss } from './sentences.ts';

export const wrongVotes: readonly PlaygroundScene[] = [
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
      await hand.tell(
        'Here a node gives its vote to everyone who asks, also twice in one term.',
        '这里的节点谁来拉票就投给谁，同一任期里投两次也可以。',
      );
      const { nodes, term } = await hand.rivals();
      await hand.tell(
        `${names(nodes).en} ask for votes in the same term ${term}. The others vote for both.`,
        `${names(nodes).zh} 在同一个任期 ${term} 里拉票。其他节点把票投给了它们每一个。`,
      );
      await hand.until(() => nodes.every((node) => hand.node(node).role === 'leader'));
      await hand.tell(
        `${names(nodes).en} both lead term ${term}. Each may overwrite the entries that the other commits.`,
        `${names(nodes).zh} 都是任期 ${term} 的领导者。一个提交的内容，可能被另一个覆盖。`,
      );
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
      await hand.tell(
        `${old} has committed x = kept? and answered the client. ${behind} is cut off, and lacks the write.`,
        `${old} 已提交 x = kept? 并回答了客户端。${behind} 被隔离，没有收到这次写入。`,
      );
      await hand.wait(2);
      // The others stand still until the one that is behind asks for their votes.
      for (const node of [old, ...others]) hand.do({ do: node === old ? 'isolate' : 'pause', node });
      hand.do({ do: 'rejoin', node: behind });
      await hand.until(() => hand.node(behind).role === 'pre-candidate');
      await hand.tell(
        `${behind} is connected again and asks for votes. Its log is behind, and here nobody compares the logs.`,
        `${behind} 重新连上，前来拉票。它的日志落后了，而这里没有节点比较日志。`,
      );
      for (const node of others) hand.do({ do: 'resume', node });
      const next = await hand.leader(old);
      hand.do({ do: 'read', node: next, key: 'x' });
      await hand.wait(200);
      await tellLoss(hand, next);
    },
    shows: ({ lights }) => lights.client !== undefined && lights.rule !== undefined,
  },
];
