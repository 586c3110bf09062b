/** Scenarios about membership changes. */
import type { Moment } from '../../../../explain/diagram/moment.ts';
import { names } from '../../../../explain/story/text.ts';
import type { PlaygroundScenario } from '../scenario.ts';

export const membership: readonly PlaygroundScenario[] = [
  {
    name: 'joiner-by-snapshot',
    title: { en: 'A new node gets a snapshot', zh: '新节点收到快照' },
    exercise: {
      en: 'Why does a new node not become a voter immediately?',
      zh: '为什么新节点不能一加入就成为投票节点？',
    },
    solution: {
      en: 'A voter with an empty log can increase the quorum size, but cannot acknowledge new entries until it has caught up, so writes could stall.',
      zh: '没有日志的投票节点要计入多数，却帮不上忙：写入会停顿。',
    },
    section: 'thesis §4.2.1',
    lab: 5,
    setup: { voters: ['n1', 'n2', 'n3'], rate: 60, snapshotEntries: 20 },
    script: async (driver) => {
      await driver.leader();
      await driver.wait(1_500);
      const node = await driver.leader();
      await driver.narrate(
        `${node} leads term ${driver.term(node)}. The voters have compacted the start of their logs into snapshots, shown as bars.`,
        `${node} 是任期 ${driver.term(node)} 的领导者。投票节点已把日志的开头放进快照，就是那些长条。`,
      );
      driver.do({ do: 'voters', nodes: ['n1', 'n2', 'n3', 'n4'] });
      await driver.until(() => driver.node('n4').snapshotIndex > 0);
      const { snapshotIndex } = driver.node('n4');
      await driver.narrate(
        `n4 is being added. The first entries have been compacted, so it receives a snapshot up to index ${snapshotIndex}.`,
        `n4 要加入。最初的日志已不存在，所以它先收到了快照：直到日志 ${snapshotIndex} 的全部内容。`,
      );
      await driver.until(
        () => driver.node('n4').voters.includes('n4') && driver.node('n4').role === 'follower',
      );
      await driver.wait(150);
      await driver.narrate(
        'n4 has also received the entries after the snapshot. It has caught up and is now a voter.',
        'n4 也有了快照之后的日志。它追上了，现在是投票节点。',
      );
    },
    isReproduced: ({ moments, nowNs }) => (moments.at(nowNs).nodes[3]?.snapshotIndex ?? 0) > 0,
  },
  {
    name: 'joint-consensus',
    title: { en: 'Joint consensus', zh: '联合共识' },
    exercise: {
      en: 'Why not switch directly from the old configuration to the new one?',
      zh: '为什么不直接从旧配置切换到新配置？',
    },
    solution: {
      en: 'Nodes switch to the new configuration at different times, so two disjoint majorities could make conflicting decisions.',
      zh: '各节点切换的时刻不同，两个没有公共节点的多数派可能作出不同的决定。',
    },
    section: 'Raft §6',
    lab: 6,
    setup: { voters: ['n1', 'n2', 'n3'], rate: 10 },
    script: async (driver) => {
      const node = await driver.leader();
      const before = driver.node(node).voters;
      const after = ['n3', 'n4', 'n5'];
      await driver.wait(200);
      await driver.narrate(
        `${node} leads term ${driver.term(node)}, and the voters are ${names(before).en}. Two of them will be replaced, so that the new voters are ${names(after).en}.`,
        `${node} 是任期 ${driver.term(node)} 的领导者，${names(before).zh} 是投票节点。其中两个要更换：以后由 ${names(after).zh} 投票。`,
      );
      driver.do({ do: 'voters', nodes: after });
      await driver.until(() => driver.node(node).outgoing.length > 0);
      await driver.narrate(
        `The leader ${node} enters the joint configuration. Every decision now needs a majority of ${names(before).en} and a majority of ${names(after).en}.`,
        `${node} 是领导者。两个配置同时生效：每个决定都需要 ${names(before).zh} 的多数，以及 ${names(after).zh} 的多数。`,
      );
      await driver.until(({ nodes }) =>
        nodes.some(
          ({ role, voters, outgoing }) => role === 'leader' && outgoing.length === 0 && voters.includes('n5'),
        ),
      );
      await driver.leader();
      await driver.wait(200);
      await driver.narrate(
        `Both majorities have committed the change. From now on, only ${names(after).en} are voters.`,
        `两个多数派都提交了这次变更。从现在起只由 ${names(after).zh} 作决定。`,
      );
    },
    isReproduced: ({ alerts }) => alerts.rule === undefined && alerts.client === undefined,
  },
  {
    name: 'swap-at-once',
    title: { en: 'Two voters replaced in one step', zh: '一步更换两个投票节点' },
    exercise: {
      en: 'How many voters may be added or removed in one step?',
      zh: '一步最多可以更换几个投票节点？',
    },
    solution: {
      en: 'One. Then every majority of the old voters overlaps with every majority of the new voters.',
      zh: '一个：这样新旧任意两个多数派总有公共节点。',
    },
    section: 'thesis §4.1',
    lab: 6,
    setup: { voters: ['n1', 'n2', 'n3'], mutant: 'swaps-voters-at-once' },
    script: async (driver) => {
      const leader = await driver.leader();
      driver.do({ do: 'write', node: leader, key: 'x', value: 'before' });
      await driver.wait(200);
      const old = driver.followers(leader);
      const side = [leader, 'n4', 'n5'];
      driver.do({ do: 'voters', nodes: side });
      await driver.until(() => driver.node(leader).voters.includes('n5'));
      for (const from of old) for (const to of side) driver.do({ do: 'cut', link: [from, to] });
      await driver.narrate(
        `${leader} switches to the voters ${names(side).en} in one step. ${names(old).en} are partitioned from them before learning that the change is committed.`,
        `${leader} 一步就让投票节点 ${names(side).zh} 生效。${names(old).zh} 还不知道它已提交，就与它们断开了。`,
      );
      const other = await driver.winner(old);
      await driver.narrate(
        `${other} leads term ${driver.term(other)}, because ${names(old).en} still use the old configuration, in which they are two of three voters.`,
        `${other} 是任期 ${driver.term(other)} 的领导者：对 ${names(old).zh} 来说旧配置仍然有效，而它们是其中三个投票节点里的两个。`,
      );
      driver.do({ do: 'write', node: leader, key: 'x', value: 'one side' });
      await driver.wait(300);
      await driver.narrate(
        `The two sides have committed different entries at index ${driver.node(leader).commitIndex}, because their majorities do not overlap.`,
        `两边各自提交了自己的日志 ${driver.node(leader).commitIndex}：没有节点同时属于两个多数派。`,
      );
    },
    isReproduced: ({ alerts }) => alerts.rule !== undefined,
  },
  {
    name: 'bug-of-2015',
    title: { en: 'The single-server bug of 2015', zh: '2015 年的单节点变更漏洞' },
    exercise: {
      en: 'Why must a leader commit an entry of its own term before it changes the configuration?',
      zh: '为什么领导者必须先提交一条自己任期的日志，才能变更配置？',
    },
    solution: {
      en: 'Once the new leader’s entry is committed by a majority of the old configuration, the previous leader’s unfinished change can never be committed.',
      zh: '它一旦由旧的多数派提交，前任领导者未完成的变更就再也不可能胜出了。',
    },
    section: 'raft-dev, 2015',
    lab: 6,
    setup: { voters: ['n1', 'n2', 'n3', 'n4'] },
    script: async (driver) => {
      driver.do({ do: 'break', rule: 'changes-too-early' });
      const first = await driver.leader();
      const others = driver.followers(first);
      await driver.wait(200);
      driver.do({ do: 'voters', nodes: ['n1', 'n2', 'n3', 'n4', 'n5'] });
      const hasAdded = (): boolean =>
        driver.node(first).entries.some(({ values = [] }) => values.includes('n5'));
      await driver.until(hasAdded);
      driver.do({ do: 'isolate', node: first });
      await driver.narrate(
        `The leader ${first} appends a configuration that adds n5, and is isolated before the entry is committed.`,
        `${first} 是领导者，追加了一个包含 n5 的配置。在提交之前它就被隔离了。`,
      );
      const next = await driver.winner(others);
      // Isolating one more node leaves the new leader without a majority, so it cannot commit yet.
      const [follower = ''] = others.filter((node) => node !== next);
      driver.do({ do: 'isolate', node: follower }, { do: 'voters', nodes: others.toSorted() });
      await driver.until(() => driver.experiment.alerts.rule !== undefined);
      await driver.narrate(
        `${next} leads term ${driver.term(next)}, and starts another membership change before it has committed an entry of its own term.`,
        `${next} 是任期 ${driver.term(next)} 的领导者，在提交自己任期的任何日志之前就开始了另一次变更。`,
      );
      driver.do({ do: 'rejoin', node: follower });
      await driver.wait(400);
      await driver.narrate(
        'Two changes were in progress at once. These nodes apply a configuration only when it is committed, so no data is lost. In the paper, a configuration applies as soon as it is appended, and then two majorities can be disjoint.',
        '两次变更同时进行。这里的节点在配置提交后才启用它，所以没有更坏的后果。论文中配置追加后立即生效：那样两个多数派可能没有公共节点。',
      );
    },
    isReproduced: ({ alerts }) => alerts.rule !== undefined,
  },
  {
    name: 'removed-comes-back',
    title: { en: 'A removed node comes back', zh: '被移除的节点回来了' },
    exercise: {
      en: 'What would happen if the other nodes accepted its vote requests?',
      zh: '如果其他节点接受它的投票请求，会怎样？',
    },
    solution: {
      en: 'Each election attempt would increase the term and depose a healthy leader.',
      zh: '每次尝试都会抬高任期，把正常工作的领导者赶下台。',
    },
    section: 'Raft §6',
    lab: 6,
    script: async (driver) => {
      const leader = await driver.leader();
      const [removed = '', ...others] = driver.followers(leader);
      driver.do({ do: 'isolate', node: removed });
      driver.do({ do: 'voters', nodes: [leader, ...others] });
      await driver.until(() => !driver.node(leader).voters.includes(removed));
      await driver.wait(600);
      await driver.narrate(
        `${removed} was removed while it was isolated, and has not learned of its removal. ${leader} leads term ${driver.term(leader)} without it.`,
        `${removed} 在被隔离期间遭到移除，自己并不知情。${leader} 在没有它的情况下领导任期 ${driver.term(leader)}。`,
      );
      driver.do({ do: 'rejoin', node: removed });
      const requestsVotes = ({ transmissions }: Moment): boolean =>
        transmissions.some(({ from, topic }) => from === removed && topic === 'election');
      await driver.until(requestsVotes);
      await driver.narrate(
        `${removed} is reconnected. It receives no heartbeats, so it starts a pre-vote.`,
        `${removed} 重新连上。它收不到心跳，于是发起预投票。`,
      );
      await driver.wait(1_000);
      await driver.narrate(
        `The other nodes still receive heartbeats, so they reject the pre-vote. ${leader} still leads term ${driver.term(leader)}.`,
        `其他节点仍能收到领导者的心跳，不予理会。${leader} 仍是任期 ${driver.term(leader)} 的领导者。`,
      );
    },
    isReproduced: ({ alerts, moments, nowNs }) =>
      alerts.rule === undefined &&
      moments.at(nowNs).nodes.some(({ role, term }) => role === 'leader' && term === 1),
  },
];
