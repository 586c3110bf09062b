/** The peers of the node, which the lab plays, and the wire between them and the node. */
import type { Cluster } from '../cluster/cluster.ts';
import type { PlayedPeers } from '../cluster/played-peers.ts';
import type { Topic } from '../diagram/moment.ts';
import type { Answer, Call } from '../history/rpc.ts';
import { usage } from '../lab-error.ts';
import type { NodeId } from '../links/links.ts';
import { NodeMessages } from '../verdict/rules/node-messages.ts';
import type { RaftRuleName } from '../verdict/rules/raft-rules.ts';
import { isUpToDate } from '../verdict/rules/term-log.ts';
import { askedNode, type AskedCluster } from './asked-cluster.ts';
import type { Commands } from './commands.ts';
import { answerInWords, callInWords, Conversation, topicOf, type Said } from './conversation.ts';
import { HeardLog } from './heard-log.ts';
import { Broken, type Owed } from './outcome.ts';
import { PlayedFollower } from './played-follower.ts';
import { PlayedLog } from './played-log.ts';
import { ScenePromises } from './scene-promises.ts';
import { SceneTime } from './scene-time.ts';

/** How a call of the node ends. A vote is `refused` by a peer that has voted for itself in that term. */
export type Fate = 'answered' | 'held' | 'lost' | 'refused';

interface Heard {
  readonly to: NodeId;
  readonly call: Call;
  readonly atMs: number;
}

/** So high that a node which campaigns from its start on is not ahead of it. */
const firstTerm = 20;
const termStep = 10;
/** The time that a node on a busy machine may take for an answer. */
const answerMs = 3_000;
/** Of the time of a scene: a machine on which something waits for longer is busy. */
const busyShare = 0.5;
const nsPerMs = 1e6;

/** The rules that a node breaks which lacks entries, or has others. */
const rulesOfLogs: ReadonlySet<RaftRuleName> = new Set([
  ...(['log-remembered', 'truncates-conflicts-only', 'log-matching'] as const),
]);

export class ScenePeers {
  readonly cluster: Cluster;
  readonly settings: AskedCluster;
  readonly time: SceneTime;
  /** The first rule that was seen broken. */
  breach: Broken | undefined;
  /** The voters beside the node. */
  readonly peers: readonly NodeId[];
  commands: Commands;
  readonly conversation = new Conversation();
  readonly log = new HeardLog();
  /** The rules that hold for every message in every scene: the first message that breaks one names it. */
  readonly messages: NodeMessages;
  /** Whether the node had to make its state anew, from its disk or from a snapshot. */
  hasRestored = false;
  /** While the node is only learned from, nothing is held against its messages. */
  isLearning = false;
  /** Decides about each call of the node. */
  fate: (to: NodeId, call: Call) => Fate = () => 'answered';
  readonly #followers: ReadonlyMap<NodeId, PlayedFollower>;
  readonly promises = new ScenePromises();
  /** The node lacks an entry that it had acknowledged. Its question goes on, since most are about something else. */
  #lostEntry: Broken | undefined;
  readonly #votings: NodeMessages['votings'];
  readonly #heard: Heard[] = [];
  #held: (() => void)[] = [];
  #played: PlayedPeers | undefined;
  #term = firstTerm - termStep;
  readonly #waitedBeforeMs: number;

  constructor(cluster: Cluster, settings: AskedCluster, commands: Commands) {
    this.cluster = cluster;
    this.settings = settings;
    this.time = new SceneTime(cluster.clock, settings.electionMs[1], () => this.throwBreach());
    this.#waitedBeforeMs = cluster.processorWaitMs?.() ?? 0;
    this.commands = commands;
    const voters = cluster.nodes.slice(0, settings.voters);
    this.peers = voters.filter((voter) => voter !== askedNode);
    this.#followers = new Map(
      cluster.nodes.map((name) => [name, new PlayedFollower(new PlayedLog(commands.first))]),
    );
    this.messages = new NodeMessages(
      askedNode,
      [{ voters, outgoing: [] }],
      // Every log begins with these.
      { upTo: commands.first.length },
      (rule, expected, seen) => {
        if (this.isLearning) return;
        const broken = new Broken(expected, seen, rule);
        if (rulesOfLogs.has(rule)) this.#lostEntry ??= broken;
        else this.breach ??= broken;
      },
    );
    this.messages.keepsOwnEntries = true;
    this.#votings = this.messages.votings;
  }

  /** Processes waited for a processor so long that the machine may be the reason for something, and not the node. */
  get wasBusy(): boolean {
    const waitedMs = (this.cluster.processorWaitMs?.() ?? 0) - this.#waitedBeforeMs;
    return waitedMs > busyShare * this.time.nowMs;
  }

  /** Whether the node's voters are other ones than at the beginning. Such a scene counts its majorities itself. */
  get hasOtherVoters(): boolean {
    return this.messages.votings !== this.#votings;
  }

  /** Throws the first rule that was seen broken, if there is one. */
  throwBreach(): void {
    if (this.breach !== undefined) throw this.breach;
  }

  /** Holds what the node told its peers, its clients and an operator against the messages. */
  async judgePromises(): Promise<void> {
    this.breach ??= this.#lostEntry;
    if (this.isLearning) return;
    const { promises } = this;
    this.breach ??= promises.broken({ voters: [askedNode, ...this.peers], outgoing: [] });
    this.throwBreach();
    const owed = promises.owed();
    const isSilent = (): boolean => owed.some((asked) => promises.unanswered.has(asked));
    const endMs = this.time.nowMs + this.time.patienceMs;
    while (isSilent() && this.time.nowMs < endMs) await this.time.wait(this.settings.electionMs[0]);
    if (isSilent())
      throw new Broken(
        'an answer to every client, “maybe” if nothing else is known',
        `n1 left a client without an answer for ${this.time.patienceMs} ms, although it knew what had become of the write`,
        'clients-answered',
      );
  }

  /** Every call of the node. To look at later ones alone, a question keeps their number. */
  get heard(): readonly Heard[] {
    return this.#heard;
  }

  /** The log of the peer that knows most. It has everything that the node has committed with them. */
  get latestLog(): PlayedLog {
    const logs = [...this.#followers.values()].map(({ log }) => log);
    return logs.reduce((latest, log) => (isUpToDate(latest.last, log.last) ? latest : log));
  }

  /** The played node, to look at its log or to change it. */
  follower(peer: NodeId): PlayedFollower {
    const found = this.#followers.get(peer);
    if (found === undefined) throw new Error(`${peer} is not played`);
    return found;
  }

  /** A term that nobody has been in. */
  newTerm(): number {
    this.#term += termStep;
    return this.#term;
  }

  /**
   * A peer calls the node.
   * @returns the answer, or undefined if none came in time
   */
  async call(
    from: NodeId,
    call: Call,
    withinMs = answerMs,
    isHeartbeat = false,
  ): Promise<Answer | undefined> {
    if (this.time.isOver) return undefined;
    this.#notice(call.term);
    this.say(from, askedNode, 'call', callInWords(call), topicOf(call));
    this.messages.called(call);
    const id = this.promises.pass(from, askedNode, call, this.time.nowMs * nsPerMs);
    this.log.hear(call, false);
    if (call.type === 'InstallSnapshot') this.hasRestored = true;
    const { known } = this.messages;
    const answering = this.#played?.call(from, call, isHeartbeat).then((answer) => {
      if (answer === undefined || this.time.isOver) return undefined;
      this.#notice(answer.term);
      this.say(askedNode, from, 'answer', answerInWords(answer, call), topicOf(call, answer));
      this.messages.answered(from, call, answer, known);
      this.promises.answer(id, answer, this.time.nowMs * nsPerMs);
      return answer;
    });
    return this.time.within(answering ?? Promise.resolve(undefined), withinMs);
  }

  /**
   * Waits for a call of the node.
   * @param step the expected event, for the error if it does not happen
   */
  hear(
    step: string,
    matches: (to: NodeId, call: Call) => boolean,
    {
      since = this.#heard.length,
      withinMs,
      owed,
    }: { since?: number; withinMs?: number; owed?: () => Owed } = {},
  ): Promise<Heard> {
    return this.time.until(
      step,
      () => this.#heard.slice(since).find(({ to, call }) => matches(to, call)),
      withinMs,
      owed,
    );
  }

  /** Nobody hears the node meanwhile, so that all it does by itself comes to nothing. */
  async unheard<T>(during: () => Promise<T>): Promise<T> {
    const { fate } = this;
    this.fate = () => 'lost';
    try {
      return await during();
    } finally {
      this.fate = fate;
    }
  }

  /** Sends the answers that were held back. */
  release(): void {
    const held = this.#held;
    this.#held = [];
    for (const send of held) send();
  }

  hangUp(peer: NodeId): void {
    this.event(`the connections between ${peer} and n1 end`);
    this.#played?.hangUp(peer);
  }

  say(
    from: Said['from'],
    to: Said['to'],
    kind: Said['kind'],
    says: string,
    topic: Topic = 'entries',
    isLost = false,
  ): void {
    // The message that broke a rule is the last one that is shown.
    if (this.time.isOver || this.breach !== undefined) return;
    this.conversation.add({ atMs: this.time.nowMs, from, to, kind, says, topic, ...(isLost && { isLost }) });
  }

  /** Something that happens beside the messages. */
  event(says: string): void {
    this.say(askedNode, askedNode, 'event', says);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.time.end();
    await this.#played?.[Symbol.asyncDispose]();
  }

  /** From now on the peers answer the node. */
  protected async play(): Promise<void> {
    if (this.cluster.playPeers === undefined)
      throw usage('this kind of cluster does not let the lab play the peers of a node');
    this.#played = await this.cluster.playPeers(askedNode, {
      onCall: (to, call, answer, lose) => this.#called(to, call, answer, lose),
      onBadLine: (to, problem) => {
        this.breach ??= new Broken(
          'messages as docs/rpc.md, or the protocol that its adapter names, has them',
          `n1 sends to ${to}: ${problem}`,
        );
      },
    });
  }

  /** The others have elected a peer, and have its log. */
  protected elect(peer: NodeId, term: number, log: PlayedLog): void {
    for (const follower of this.#followers.values())
      Object.assign(follower, { term, vote: peer, log: log.copy() });
    this.#notice(term);
  }

  #called(to: NodeId, call: Call, answer: (answer: Answer) => void, lose?: () => void): void {
    if (this.time.isOver) return;
    this.#notice(call.term);
    const fate = this.fate(to, call);
    this.say(askedNode, to, 'call', callInWords(call), topicOf(call), fate === 'lost');
    this.messages.calls(call);
    const id = this.promises.pass(askedNode, to, call, this.time.nowMs * nsPerMs);
    const changed = this.log.hear(call, true);
    if (changed !== undefined && !this.isLearning)
      this.breach ??= new Broken(
        'the entry that stood there before, since its place and its term name it',
        `n1 sends another command as entry ${changed.index} of term ${changed.term}`,
        'log-matching',
      );
    if (fate === 'lost') lose?.();
    else {
      const follower = this.follower(to);
      if (fate === 'refused') Object.assign(follower, { term: call.term, vote: to });
      const given = follower.answer(askedNode, call);
      const send = (): void => {
        if (this.time.isOver) return;
        this.messages.answers(to, call, given);
        this.promises.answer(id, given, this.time.nowMs * nsPerMs);
        this.say(to, askedNode, 'answer', answerInWords(given, call), topicOf(call, given));
        answer(given);
      };
      if (fate === 'held') this.#held.push(send);
      else send();
    }
    this.#heard.push({ to, call, atMs: this.time.nowMs });
  }

  #notice(term: number): void {
    this.#term = Math.max(this.#term, term);
  }
}
