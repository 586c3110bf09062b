/** The peers of the node, which the lab plays: they call the node, and answer its calls as right followers. */
import type { Cluster } from '../../cluster/cluster.ts';
import type { PeerSimulator } from '../../cluster/played-peers.ts';
import type { Answer, Call } from '../../formats/history/rpc.ts';
import { usage } from '../../support/lab-error.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { isUpToDate } from '../../check/invariants/term-log.ts';
import type { Commands } from './commands.ts';
import { allDelivered, allLost } from './delivery.ts';
import { RuleBreach } from './outcome.ts';
import { FakeFollower } from './fake-follower.ts';
import { FakeLog } from './fake-log.ts';
import type { SceneEvidence } from './evidence.ts';
import type { SceneJudge } from './judge.ts';
import { realNode, type HarnessSettings } from './settings.ts';
import type { HarnessTime, WaitOptions } from './time.ts';

export type CallMatcher = (call: Call, to: NodeId) => boolean;

/** The scene, as far as its parts need it. */
export interface SceneBasics {
  readonly cluster: Cluster;
  readonly settings: HarnessSettings;
  readonly commands: Commands;
  readonly time: HarnessTime;
  readonly judge: SceneJudge;
  readonly evidence: SceneEvidence;
}

/** So high that a node which campaigns from its start on is not ahead of it. */
const firstTerm = 20;
const termStep = 10;
/** The time that a node on a busy machine may take for an answer. */
const answerMs = 3_000;

export class FakePeers {
  /** The voters beside the node, at the beginning. */
  readonly voters: readonly NodeId[];
  /** Decides about each call of the node. */
  fate = allDelivered;
  /** Every call of the node. To look at later ones alone, a question keeps their number. */
  readonly heard: { readonly to: NodeId; readonly call: Call; readonly atMs: number }[] = [];
  readonly #harness: SceneBasics;
  readonly #followers: ReadonlyMap<NodeId, FakeFollower>;
  readonly #heldAnswers: (() => void)[] = [];
  #connections: PeerSimulator | undefined;
  #term = firstTerm - termStep;

  constructor(harness: SceneBasics) {
    const { cluster, settings, commands } = harness;
    this.#harness = harness;
    this.voters = cluster.nodes.slice(0, settings.voters).filter((voter) => voter !== realNode);
    this.#followers = new Map(
      cluster.nodes.map((name) => [name, new FakeFollower(new FakeLog(commands.first))]),
    );
  }

  /** From now on the peers answer the node. */
  async play(): Promise<void> {
    const { cluster, judge } = this.#harness;
    if (cluster.playPeers === undefined)
      throw usage('this kind of cluster does not let the lab play the peers of a node');
    this.#connections = await cluster.playPeers(realNode, {
      onCall: (to, call, answer, lose) => this.#onCall(to, call, answer, lose),
      onBadLine: (to, problem) => {
        judge.breach ??= new RuleBreach(
          'messages as docs/rpc.md, or the protocol that its adapter names, has them',
          `n1 sends to ${to}: ${problem}`,
        );
      },
    });
  }

  /** The log of the peer that knows most. It has everything that the node has committed with them. */
  get latestLog(): FakeLog {
    const logs = [...this.#followers.values()].map(({ log }) => log);
    return logs.reduce((latest, log) => (isUpToDate(latest.last, log.last) ? latest : log));
  }

  /** The played node, to look at its log or to change it. */
  follower(peer: NodeId): FakeFollower {
    const found = this.#followers.get(peer);
    if (found === undefined) throw new Error(`${peer} is not played`);
    return found;
  }

  /** Whether the log of a peer reaches `index`. */
  has(peer: NodeId, index: number): boolean {
    return this.follower(peer).log.last.index >= index;
  }

  /** A term that nobody has been in. */
  newTerm(): number {
    this.#term += termStep;
    return this.#term;
  }

  /** All have elected a peer, and have its log. */
  elect(peer: NodeId, term: number, log: FakeLog): void {
    for (const follower of this.#followers.values()) {
      follower.enter(term, peer);
      follower.log = log.copy();
    }
    this.#notice(term);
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
    const { time, judge, evidence } = this.#harness;
    if (time.isOver) return undefined;
    this.#notice(call.term);
    const judgeAnswer = judge.peerCalls(from, call);
    const countResponse = evidence.peerCalls(isHeartbeat);
    const answering = this.#connections?.call(from, call, isHeartbeat).then((answer) => {
      if (answer === undefined || time.isOver) return undefined;
      this.#notice(answer.term);
      countResponse();
      judgeAnswer(answer);
      return answer;
    });
    return time.within(answering ?? Promise.resolve(undefined), withinMs);
  }

  /** The calls of the node from this number on. */
  callsSince(since: number): Call[] {
    return this.heard.slice(since).map(({ call }) => call);
  }

  /**
   * Waits for a call of the node.
   * @param step the expected event, for the error if it does not happen
   */
  hear(
    step: string,
    matches: CallMatcher,
    { since = this.heard.length, ...options }: WaitOptions & { readonly since?: number } = {},
  ): Promise<Call> {
    const look = (): Call | undefined =>
      this.heard.slice(since).find(({ to, call }) => matches(call, to))?.call;
    return this.#harness.time.until(step, look, options);
  }

  /** Nobody hears the node meanwhile, so that all it does by itself comes to nothing. */
  async unheard<T>(during: () => Promise<T>): Promise<T> {
    const { fate } = this;
    this.fate = allLost;
    try {
      return await during();
    } finally {
      this.fate = fate;
    }
  }

  /** Sends the answers that were held back. */
  release(): void {
    for (const send of this.#heldAnswers.splice(0)) send();
  }

  hangUp(peer: NodeId): void {
    this.#harness.judge.event(`the connections between ${peer} and n1 end`);
    this.#connections?.hangUp(peer);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#connections?.[Symbol.asyncDispose]();
  }

  #onCall(to: NodeId, call: Call, reply: (answer: Answer) => void, lose?: () => void): void {
    const { time, judge, evidence } = this.#harness;
    if (time.isOver) return;
    evidence.nodeCalls();
    this.#notice(call.term);
    const fate = this.fate(to, call);
    const judgeAnswer = judge.nodeCalls(to, call, fate === 'lost');
    if (fate === 'lost') lose?.();
    else {
      const follower = this.follower(to);
      if (fate === 'refused') follower.enter(call.term, to);
      const answer = follower.answer(realNode, call);
      const send = (): void => {
        if (time.isOver) return;
        judgeAnswer(answer);
        evidence.peerResponds();
        reply(answer);
      };
      if (fate === 'held') this.#heldAnswers.push(send);
      else send();
    }
    this.heard.push({ to, call, atMs: time.nowMs });
  }

  #notice(term: number): void {
    this.#term = Math.max(this.#term, term);
  }
}
