/** The lines that run one node's clock. Each method returns whether its line succeeded. */
import type { Interference } from '../../scenario/actions/clocks.ts';
import { nsPerMs } from '../world/virtual-time.ts';
import type { KnownElections } from './clocked-cluster.ts';
import { tickMs, type ClockedExecutor } from './executor.ts';
import type { ClockedDelivery, ClockedMessage } from './pending-messages.ts';
import type { ClockedNode } from './clocked-node.ts';

/** MIT's course allows this long for an election, so every timeout is shorter. */
export const timeoutMsMax = 5_000;
/** A node whose timeout is known gets this many for an election, because a pre-vote and its response can each be lost with a connection. */
const timeoutsPerElection = 3.5;
/** Must exceed the repair of a short log at one entry per heartbeat. */
const replicationMsMax = 3_000;
/** A key-value service reports no applied index, so its peers get this long to catch up: two of the course's heartbeats. */
const catchUpMs = 250;
/** One heartbeat interval, at which a follower learns the commit index. */
const pollEveryMs = 50;
/** How long a peer's clock runs for a handler that waits for a timer. It is less than any election timeout. */
export const handlerMsMax = 100;
/** How often a node may lose an election that its term has allowed it to win. */
const lostElectionsMax = 2;

const knowsLeader = ({ status }: ClockedNode): boolean => typeof status?.leader === 'string';

export class Turn {
  readonly #executor: ClockedExecutor;
  readonly #node: ClockedNode;
  readonly #peers: readonly ClockedNode[];
  readonly #timeoutMs: number;
  /** For how long each peer's clock has run since that peer last got a request. */
  readonly #waitedMs = new Map<ClockedNode, number>();

  /** The peers that have got a request since their last poll. */
  readonly #unpolled = new Set<ClockedNode>();

  /** Of the messages that were sent before the turn, only the node's requests to its peers are still on their way. */
  constructor(executor: ClockedExecutor, node: ClockedNode, peers: readonly ClockedNode[]) {
    this.#executor = executor;
    this.#node = node;
    this.#peers = peers;
    const { elections } = executor.cluster;
    this.#timeoutMs = elections === undefined ? timeoutMsMax : timeoutsPerElection * elections.timeoutMsMax;
    this.#dropOthers();
  }

  elect(): Promise<boolean> {
    return this.#withVoters(async () => {
      const [node, highest] = [this.#node, Math.max(0, ...this.#peers.map(({ term }) => term))];
      const lastTerm = Math.max(highest, node.term) + lostElectionsMax;
      const hasWon = (): boolean => node.leads && node.term >= highest;
      while (!hasWon() && node.term <= lastTerm) {
        const { term } = node;
        if (!(await this.#until(() => hasWon() || node.term > term, this.#timeoutMs))) break;
      }
      return hasWon();
    });
  }

  /** Ends before the requests of the new term arrive. The peers can grant pre-votes until then. */
  campaign(): Promise<boolean> {
    const { term } = this.#node;
    this.#executor.messages.drop(() => true);
    return this.#withVoters(() =>
      this.#until(() => this.#node.term > term && this.#isSending(), this.#timeoutMs),
    );
  }

  /** Ends when the node acknowledges its last write. The peers may not know yet that it is committed. */
  async commit(): Promise<boolean> {
    const { clerks } = this.#executor;
    if (clerks !== undefined) return this.#until(() => !clerks.awaits(this.#node), replicationMsMax);
    const write = this.#executor.writes.findLast(({ node }) => node === this.#node);
    await this.#until(() => write?.outcome !== 'open', replicationMsMax);
    return write === undefined || write.outcome === 'acknowledged';
  }

  /** Ends when the node has applied any further entry. */
  async apply(): Promise<boolean> {
    const node = this.#node;
    await node.refresh();
    const { applied } = node;
    return this.#until(() => node.applied > applied, replicationMsMax);
  }

  async catchUp(): Promise<boolean> {
    const [node, peers] = [this.#node, this.#peers];
    const hasCommitted = await this.commit();
    await node.refresh();
    let passedMs = 0;
    const isBehind = ({ applied }: ClockedNode): boolean =>
      this.#executor.clerks === undefined ? applied < node.applied : passedMs < catchUpMs;
    for (passedMs of this.#executor.ticks(replicationMsMax)) {
      if (!peers.some(isBehind) || !node.leads) break;
      await this.#tick();
      // Many solutions apply entries on a timer.
      for (const peer of peers)
        if (
          isBehind(peer) &&
          this.#waitedMs.has(peer) &&
          (await this.#runPeer(peer)) &&
          passedMs % pollEveryMs === 0
        )
          await peer.poll();
    }
    return hasCommitted && !peers.some(isBehind);
  }

  /** Each peer gets only the requests of this many ticks. */
  async exchange(roundTrips: number, interference?: Interference): Promise<boolean> {
    const [node, peers, { messages }] = [this.#node, this.#peers, this.#executor];
    const counts = new Map(peers.map((peer) => [peer, 0]));
    const isDue = (peer: ClockedNode): boolean => (counts.get(peer) ?? 0) < roundTrips;
    const { leads, term } = node;
    for (const _ of this.#executor.ticks(replicationMsMax)) {
      if (this.#isSending()) await node.refresh();
      // A node that has stepped down would go on to a new election.
      if (!peers.some((peer) => isDue(peer) || this.#isResponding(peer)) || (node.term > term && !node.leads))
        break;
      const called = peers.filter((peer) =>
        messages.sent.some(({ what, callee }) => what === 'requests' && callee === peer),
      );
      await this.#tick(({ what, caller, callee }) => {
        if (caller === node && what === 'requests' && !isDue(callee)) return 'drop';
        return caller === node && what === interference?.what ? interference.how : 'deliver';
      });
      for (const peer of called) counts.set(peer, (counts.get(peer) ?? 0) + 1);
      if (leads && called.length > 0) await node.refresh();
    }
    // One peer may depose a leader before its connection to another is open.
    return counts.values()[leads && !node.leads ? 'some' : 'every']((count) => count > 0);
  }

  /** Ends when the node has responded to all these requests. */
  serve(isDone: () => boolean): Promise<boolean> {
    return this.#until(isDone, replicationMsMax);
  }

  async passTime(ms: number): Promise<boolean> {
    await this.#until(() => false, ms);
    return true;
  }

  /** Some designs refuse to vote soon after a heartbeat, so the voters time out before a second attempt, unless that is known. */
  async #withVoters(attempt: () => Promise<boolean>): Promise<boolean> {
    const { elections } = this.#executor.cluster;
    if (elections !== undefined) {
      await this.#endLoyalty(elections);
      return attempt();
    }
    if (await attempt()) return true;
    for (const peer of this.#peers) {
      this.#executor.messages.drop(() => true);
      const alone = new Turn(this.#executor, peer, []);
      await alone.#until(() => !peer.leads && alone.#isSending(), timeoutMsMax);
    }
    this.#dropOthers();
    return attempt();
  }

  /**
   * Runs the voters for no longer than they are loyal, and connected to the node. A voter that times out alone would
   * lose that connection, and might win the election when it asks again on the next.
   */
  async #endLoyalty({ loyalMs, loyalAtStartMs, timeoutMsMax: longestMs }: KnownElections): Promise<void> {
    const [executor, node] = [this.#executor, this.#node];
    const peers = this.#peers.filter(({ isUp }) => isUp);
    if (node.leads && peers.every(({ term }) => term <= node.term)) return;
    for (const voter of peers) {
      const leftMs = loyalAtStartMs - (voter.clock.nowNs() - voter.startedNs) / nsPerMs;
      if (leftMs > 0) await new Turn(executor, voter, [node]).passTime(leftMs);
    }
    if (loyalMs === 0) return;
    const followers = peers.filter(({ leads }) => !leads);
    for (const voter of followers.filter(knowsLeader)) {
      const { term } = voter;
      const leftMs = Math.min(loyalMs - (voter.clock.nowNs() - voter.ledNs) / nsPerMs, longestMs);
      const turn = new Turn(executor, voter, loyalMs < Infinity || knowsLeader(node) ? [node] : []);
      await turn.#until(() => voter.term > term || !knowsLeader(voter), leftMs);
    }
    // A leader votes only after it has noticed that it reaches no majority.
    for (const leader of 2 * (followers.length + 1) > executor.nodes.length
      ? []
      : peers.filter(({ leads }) => leads))
      await new Turn(executor, leader, []).#until(
        () => !leader.leads,
        Math.max(timeoutMsMax, this.#timeoutMs),
      );
    this.#dropOthers();
  }

  async #until(isDone: () => boolean, limitMs: number): Promise<boolean> {
    let hasSent = false;
    for (const _ of this.#executor.ticks(limitMs)) {
      if (hasSent || this.#isSending()) await this.#node.refresh();
      if (isDone()) return true;
      hasSent = this.#isSending() && this.#peers.length > 0;
      await this.#tick();
    }
    return isDone();
  }

  async #tick(deliveryOf: (message: ClockedMessage) => ClockedDelivery = () => 'deliver'): Promise<void> {
    const [node, peers, { messages, cluster }] = [this.#node, this.#peers, this.#executor];
    using _ = cluster.callFrom?.(node.id);
    await messages.roundTrip((message) => {
      const { what, caller, callee } = message;
      if (!peers.includes(caller === node ? callee : caller) || (caller !== node && callee !== node))
        return 'drop';
      const delivery = deliveryOf(message);
      if (what === 'requests' && delivery === 'deliver') this.#renewTime(callee);
      return delivery;
    });
    await node.clock.advance(tickMs);
    for (const peer of peers) {
      const isHandling = messages.isHandling(peer, node);
      if (cluster.isRedialling?.(peer.id, node.id) === true && (isHandling || !peer.leads))
        await peer.clock.advance(tickMs);
      else if (isHandling) await this.#awaitResponse(peer);
    }
  }

  #renewTime(peer: ClockedNode): void {
    // On a real leader's clock, heartbeats go out. The node's responses to them look like further requests.
    const isRival = this.#executor.cluster.elections !== undefined && peer.leads && !this.#node.leads;
    if (!isRival || !this.#waitedMs.has(peer)) this.#waitedMs.set(peer, 0);
    this.#unpolled.add(peer);
  }

  async #awaitResponse(peer: ClockedNode): Promise<void> {
    if (this.#executor.cluster.elections?.respondsAtOnce !== true) await this.#runPeer(peer);
    // A poll gives the peer time only if it sleeps in the middle of its work.
    else if (this.#unpolled.delete(peer)) await peer.refresh();
  }

  /** Advances a peer's clock, unless the peer could time out. */
  async #runPeer(peer: ClockedNode): Promise<boolean> {
    const waitedMs = this.#waitedMs.get(peer) ?? 0;
    if (waitedMs >= handlerMsMax) return false;
    this.#waitedMs.set(peer, waitedMs + tickMs);
    await peer.clock.advance(tickMs);
    return true;
  }

  #isResponding(peer: ClockedNode): boolean {
    const { messages, cluster } = this.#executor;
    const hasTime =
      cluster.elections?.respondsAtOnce !== true && (this.#waitedMs.get(peer) ?? 0) < handlerMsMax;
    return (
      messages.sent.some(({ what, callee }) => what === 'responses' && callee === peer) ||
      ((hasTime || cluster.isRedialling?.(peer.id, this.#node.id) === true) &&
        messages.isHandling(peer, this.#node))
    );
  }

  #isSending(): boolean {
    return this.#executor.messages.sent.some(({ caller }) => caller === this.#node);
  }

  #dropOthers(): void {
    this.#executor.messages.drop(
      ({ caller, callee }) => caller !== this.#node || !this.#peers.includes(callee),
    );
  }
}
