/** Scenes of nodes that come and go. */
import type { Moment } from '../../../results/diagram/moment.ts';
import { names } from '../../../results/story/text.ts';
import type { PlaygroundScene } from '../scenario.ts';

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
      await hand.tell(
        `${node} leads term ${hand.term(node)}. The voters have put the beginning of their logs into snapshots: the bars.`,
        `${node} 是任期 ${hand.term(node)} 的领导者。投票节点已把日志的开头放进快照，就是那些长条。`,
      );
      hand.do({ do: 'voters', nodes: ['n1', 'n2', 'n3', 'n4'] });
      await hand.until(() => hand.node('n4').snapshotIndex > 0);
      const { snapshotIndex } = hand.node('n4');
      await hand.tell(
        `n4 is to join. The first entries exist no more, so it got a snapshot of everything up to entry ${snapshotIndex}.`,
        `n4 要加入。最初的日志已不存在，所以它先收到了快照：直到日志 ${snapshotIndex} 的全部内容。`,
      );
      await hand.until(() => hand.node('n4').voters.includes('n4') && hand.node('n4').role === 'follower');
      await hand.wait(150);
      await hand.tell(
        'n4 has the entries after the snapshot, too. It has caught up, and is a voter now.',
        'n4 也有了快照之后的日志。它追上了，现在是投票节点。',
      );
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
      await hand.tell(
        `${node} leads term ${hand.term(node)}, and ${names(before).en} vote. Two of them are to be replaced: ${names(after).en} shall vote.`,
        `${node} 是任期 ${hand.term(node)} 的领导者，${names(before).zh} 是投票节点。其中两个要更换：以后由 ${names(after).zh} 投票。`,
      );
      hand.do({ do: 'voters', nodes: after });
      await hand.until(() => hand.node(node).outgoing.length > 0);
      await hand.tell(
        `${node} leads. Two configurations are in force: each decision needs a majority of ${names(before).en}, and one of ${names(after).en}.`,
        `${node} 是领导者。两个配置同时生效：每个决定都需要 ${names(before).zh} 的多数，以及 ${names(after).zh} 的多数。`,
      );
      await hand.until(({ nodes }) =>
        nodes.some(
          ({ role, voters, outgoing }) => role === 'leader' && outgoing.length === 0 && voters.includes('n5'),
        ),
      );
      await hand.leader();
      await hand.wait(200);
      await hand.tell(
        `The change is committed by both majorities. From now on ${names(after).en} decide alone.`,
        `两个多数派都提交了这次变更。从现在起只由 ${names(after).zh} 作决定。`,
      );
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
      await hand.tell(
        `${leader} puts the voters ${names(side).en} in force in one step. ${names(old).en} do not know yet that this is committed, and are cut off from them.`,
        `${leader} 一步就让投票节点 ${names(side).zh} 生效。${names(old).zh} 还不知道它已提交，就与它们断开了。`,
      );
      const other = await hand.winner(old);
      await hand.tell(
        `${other} leads term ${hand.term(other)}: for ${names(old).en} the old configuration holds, and they are two of its three voters.`,
        `${other} 是任期 ${hand.term(other)} 的领导者：对 ${names(old).zh} 来说旧配置仍然有效，而它们是其中三个投票节点里的两个。`,
      );
      hand.do({ do: 'write', node: leader, key: 'x', value: 'one side' });
      await hand.wait(300);
      await hand.tell(
        `Each side has committed an entry ${hand.node(leader).commitIndex} of its own: no node belongs to both majorities.`,
        `两边各自提交了自己的日志 ${hand.node(leader).commitIndex}：没有节点同时属于两个多数派。`,
      );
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
      await hand.tell(
        `${first} leads, and appends a configuration with n5. It is cut off before that is committed.`,
        `${first} 是领导者，追加了一个包含 n5 的配置。在提交之前它就被隔离了。`,
      );
      const next = await hand.winner(others);
      // Without a majority it can commit nothing yet.
      const [friend = ''] = others.filter((node) => node !== next);
      hand.do({ do: 'isolate', node: friend }, { do: 'voters', nodes: others.toSorted() });
      await hand.until(() => hand.experiment.lights.rule !== undefined);
      await hand.tell(
        `${next} leads term ${hand.term(next)}, and begins another change before it has committed anything of its own term.`,
        `${next} 是任期 ${hand.term(next)} 的领导者，在提交自己任期的任何日志之前就开始了另一次变更。`,
      );
      hand.do({ do: 'rejoin', node: friend });
      await hand.wait(400);
      await hand.tell(
        'Two changes were under way at once. These nodes use a configuration once it is committed, and nothing worse follows. In the paper it counts from being appended on: then two majorities may share no node.',
        '两次变更同时进行。这里的节点在配置提交后才启用它，所以没有更坏的后果。论文中配置追加后立即生效：那样两个多数派可能没有公共节点。',
      );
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
      await hand.tell(
        `${removed} was removed while it was cut off, and does not know it. ${leader} leads term ${hand.term(leader)} without it.`,
        `${removed} 在被隔离期间遭到移除，自己并不知情。${leader} 在没有它的情况下领导任期 ${hand.term(leader)}。`,
      );
      hand.do({ do: 'rejoin', node: removed });
      const asks = ({ passages }: Moment): boolean =>
        passages.some(({ from, topic }) => from === removed && topic === 'election');
      await hand.until(asks);
      await hand.tell(
        `${removed} is connected again. It hears no heartbeats, and asks whether it could win an election.`,
        `${removed} 重新连上。它收不到心跳，于是询问自己能否赢得选举。`,
      );
      await hand.wait(1_000);
      await hand.tell(
        `The others hear their leader, and do not take part. ${leader} still leads term ${hand.term(leader)}.`,
        `其他节点听得到领导者，不予理会。${leader} 仍是任期 ${hand.term(leader)} 的领导者。`,
      );
    },
    shows: ({ lights, moments, nowNs }) =>
      lights.rule === undefined &&
      moments.at(nowNs).nodes.some(({ role, term }) => role === 'leader' && term === 1),
  },
];
