/** Scenarios in which faulty nodes grant votes that they must reject. */
import { names } from '../../../../explain/story/text.ts';
import type { PlaygroundScenario } from '../scenario.ts';
import { narrateLostWrite } from './sentences.ts';

export const faultyVotes: readonly PlaygroundScenario[] = [
  {
    name: 'two-votes',
    title: { en: 'A node that votes twice', zh: '投了两次票的节点' },
    exercise: {
      en: 'Where must a node record its vote before granting it?',
      zh: '投票之前，这一票必须先记录在哪里？',
    },
    solution: {
      en: 'On disk. A node that forgets its vote in a crash can also vote twice.',
      zh: '磁盘上。宕机后忘记自己投过票的节点，同样会投两次。',
    },
    section: 'Raft, figure 2',
    lab: 1,
    setup: { electionMs: [400, 450], mutant: 'votes-twice' },
    script: async (driver) => {
      await driver.until(({ nodes }) => nodes.every(({ state }) => state === 'up'));
      await driver.narrate(
        'These faulty nodes grant every vote request, even if they have already voted in that term.',
        '这些有缺陷的节点会同意每一个投票请求，即使在该任期已经投过票。',
      );
      const { nodes, term } = await driver.splitVote();
      await driver.narrate(
        `${names(nodes).en} are candidates in the same term ${term}. The other nodes vote for both.`,
        `${names(nodes).zh} 在同一个任期 ${term} 里请求投票。其他节点把票投给了它们每一个。`,
      );
      await driver.until(() => nodes.every((node) => driver.node(node).role === 'leader'));
      await driver.narrate(
        `${names(nodes).en} both lead term ${term}. Each may overwrite the entries that the other commits.`,
        `${names(nodes).zh} 都是任期 ${term} 的领导者。一个提交的内容，可能被另一个覆盖。`,
      );
    },
    isReproduced: ({ alerts }) => alerts.rule !== undefined,
  },
  {
    name: 'short-log-leads',
    title: { en: 'A leader that missed a write', zh: '缺了一次写入的领导者' },
    exercise: {
      en: 'Which log is more up to date: the longer one, or the one with the later last term?',
      zh: '哪份日志更新：更长的，还是最后一条任期更大的？',
    },
    solution: {
      en: 'The log whose last entry has the higher term. Length matters only if the last terms are equal.',
      zh: '最后一条任期更大的；任期相同时才比较长度。',
    },
    section: 'Raft §5.4.1',
    lab: 2,
    script: async (driver) => {
      const old = await driver.leader();
      const [behind = '', ...others] = driver.followers(old);
      driver.do({ do: 'break', rule: 'votes-for-any-log' }, { do: 'isolate', node: behind });
      await driver.wait(30);
      driver.do({ do: 'write', node: old, key: 'x', value: 'kept?' });
      const { commitIndex } = driver.node(old);
      await driver.until(() => driver.node(old).commitIndex > commitIndex);
      await driver.narrate(
        `${old} has committed the write x = kept? and acknowledged it. ${behind} is isolated and does not have the write.`,
        `${old} 已提交 x = kept? 并向客户端确认。${behind} 被隔离，没有收到这次写入。`,
      );
      await driver.wait(2);
      // Pause the followers, so that the node with the stale log is the first to request votes.
      for (const node of [old, ...others]) driver.do({ do: node === old ? 'isolate' : 'pause', node });
      driver.do({ do: 'rejoin', node: behind });
      await driver.until(() => driver.node(behind).role === 'pre-candidate');
      await driver.narrate(
        `${behind} is reconnected and requests votes. Its log is behind, but these faulty nodes do not compare logs.`,
        `${behind} 重新连上，请求投票。它的日志落后了，而这里没有节点比较日志。`,
      );
      for (const node of others) driver.do({ do: 'resume', node });
      const next = await driver.leader(old);
      driver.do({ do: 'read', node: next, key: 'x' });
      await driver.wait(200);
      await narrateLostWrite(driver, next);
    },
    isReproduced: ({ alerts }) => alerts.client !== undefined && alerts.rule !== undefined,
  },
];
