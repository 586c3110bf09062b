/** Executes steps in a `Harness`. The fake peers follow the Raft protocol whatever the steps are. */
import { NodeStartError } from '../../cluster/cluster.ts';
import { crashViolation, type Harness } from '../harness/harness.ts';
import { completes, ignoreTestEnd, Inconclusive, provenViolation } from '../harness/outcome.ts';
import { learnedSnapshot } from '../harness/send-snapshot.ts';
import { heartbeatMs, realNode } from '../harness/settings.ts';
import { changeByNode, changeByPeer, refreshVoterConfigs } from './change-members.ts';
import { CorrectPeers } from './correct-peers.ts';
import { NodeClients } from './node-clients.ts';
import { NodeElections } from './node-elections.ts';
import { sendHeartbeat } from './replicator.ts';
import type { ReproducerStep, StepOf } from './steps.ts';

const keys = ['x', 'y'] as const;
/** A paused node stays paused during these steps. Any other step resumes it. */
const stepsWhilePaused: readonly ReproducerStep['do'][] = [
  'lead',
  'append',
  'write',
  'retry',
  'read',
  'swap',
];

export class StepExecutor {
  readonly harness: Harness;
  readonly peers: CorrectPeers;
  readonly elections: NodeElections;
  readonly clients: NodeClients;
  hasChangedMembers = false;
  #startedBehind = false;

  constructor(harness: Harness) {
    this.harness = harness;
    this.peers = new CorrectPeers(harness);
    this.elections = new NodeElections(this.peers);
    this.clients = new NodeClients(this.peers, () => this.elections.isLeading && this.elections.hasMajority);
    harness.peers.deliveryFilter = (to, request) => this.elections.deliveryOf(to, request);
  }

  /** Executes one step, and throws `ViolationError` if the node has violated an invariant by then. */
  async execute(step: ReproducerStep): Promise<void> {
    this.peers.history.step = `step ${this.harness.stepNumber}`;
    if (!stepsWhilePaused.includes(step.do)) await this.resumeNode();
    await this.#dispatch(step);
    this.checkInvariants();
  }

  /**
   * Throws `ViolationError` if a message violated an invariant, or if the client history is not linearizable.
   */
  checkInvariants(): void {
    const { judge } = this.harness;
    judge.throwIfViolated();
    const anomaly = this.peers.history.findAnomaly();
    if (anomaly === undefined) return;
    judge.transcript.endMs = anomaly.atMs;
    throw provenViolation(
      { clientHistory: anomaly.outcomes.at(-1) ?? this.harness.inaction },
      'linearizable responses',
      anomaly.description,
      { filedUnder: 'answers', because: anomaly.outcomes },
    );
  }

  async resumeNode(): Promise<void> {
    if (!this.peers.isNodePaused) return;
    this.harness.judge.event('n1 is resumed', 'up');
    await this.harness.cluster.resume(realNode);
    this.peers.isNodePaused = false;
  }

  async resumeDisk(): Promise<void> {
    const { isStalled } = this.peers.disk;
    this.peers.disk.resume();
    if (isStalled) await this.harness.cluster.resumeDisk(realNode);
  }

  #dispatch(step: ReproducerStep): Promise<unknown> | undefined {
    switch (step.do) {
      case 'behind':
        this.#startBehind();
        return undefined;
      case 'ask':
        this.elections.isLeading &&= !this.peers.isConnected(step.peer);
        return this.peers.requestVote(step);
      case 'lead':
        return this.#lead(step);
      case 'append': {
        // Writes normally alternate between x and y. If the peers started with a snapshot (step `behind`),
        // only x is written. The value of y then comes only from the snapshot, so a read of y shows whether
        // the node has installed it.
        const keyAt = (_: unknown, index: number): string =>
          this.#startedBehind || index % 2 === 0 ? 'x' : 'y';
        return this.#append(Array.from({ length: step.writes }, keyAt), step);
      }
      case 'repeat':
        return this.#repeat(step);
      case 'echo':
        this.peers.echoes = true;
        return undefined;
      case 'late':
        return this.#sendLateAppend();
      case 'install':
        // A leader may send its snapshot at any time.
        return this.peers.connectedLeader && this.peers.replicator?.sendSnapshot();
      case 'elect':
        return this.elections.runElection(step);
      case 'members':
        return this.#changeMembers(step);
      case 'connect':
        this.harness.judge.event(describeLinks(step));
        return this.elections.connect(step);
      case 'write':
        return this.clients.write(step);
      case 'retry':
        return this.clients.retry(step);
      case 'read':
        return this.clients.read(step);
      case 'swap':
        return this.clients.swap(step);
      case 'transfer':
        return this.#transfer(step);
      case 'wait':
        this.peers.stopLeader();
        return this.harness.time.wait(this.harness.settings.electionMs[1] + 2 * heartbeatMs);
      case 'restart':
        return this.#restart(step);
      case 'stall':
        return this.#stallDisk();
      case 'works':
        return this.resumeDisk();
      case 'sleep':
        return this.#pauseNode();
      case 'snapshot':
        return this.clients.requestSnapshot();
      case 'question':
        throw new Error(`the test case ${step.name} must be run directly, not as a step`);
    }
  }

  /**
   * Makes the node start behind its peers. The node's log is still empty, and every fake voter gets a
   * snapshot that the lab recorded earlier.
   */
  #startBehind(): void {
    const { call, holds } = learnedSnapshot(this.harness);
    this.#startedBehind = true;
    const last = { index: call.lastIncludedIndex, term: call.lastIncludedTerm };
    const installed = { type: 'InstallSnapshot' as const, ...call, term: last.term, offset: 0, done: true };
    for (const peer of this.harness.peers.voters) {
      const follower = this.harness.peers.follower(peer);
      follower.log.install(last);
      Object.assign(follower, { term: last.term, installed });
    }
    for (const key of keys) {
      const value = holds.get(key);
      if (value !== undefined) this.peers.history.invoke('n2', { f: 'write', key, value })({ type: 'ok' });
    }
  }

  /**
   * Elects a peer and waits for one heartbeat, so that the node knows its new leader before the next step.
   */
  async #lead({ peer, term }: StepOf<'lead'>): Promise<void> {
    const { harness, peers } = this;
    this.elections.isLeading = false;
    await peers.electPeer(peer, term === 'same');
    const leader = peers.connectedLeader;
    if (leader !== undefined) await harness.time.within(sendHeartbeat(peers, leader), harness.paceMs);
  }

  /** Resends entries that the node has already acknowledged. */
  async #repeat({ back, count }: StepOf<'repeat'>): Promise<void> {
    const leader = this.peers.connectedLeader;
    if (leader === undefined) return;
    const previous = Math.max(leader.log.base.index, leader.matchIndex - back);
    if (previous <= leader.matchIndex)
      await leader.send(previous, Math.min(previous + count, leader.matchIndex));
  }

  /** The previous leader appends one more write, and sends it to the node only. */
  async #sendLateAppend(): Promise<void> {
    const { formerLeader } = this.peers;
    if (formerLeader === undefined || !this.peers.isConnected(formerLeader.name)) return;
    this.peers.appendWrite(formerLeader, 'x');
    const follower = this.harness.peers.follower(formerLeader.name);
    if (follower.term === formerLeader.term) follower.log = formerLeader.log.copy();
    await formerLeader.send(formerLeader.lastIndex - 1);
  }

  async #changeMembers({ voters, learners = [], half, peers }: StepOf<'members'>): Promise<void> {
    this.hasChangedMembers = true;
    const { elections } = this;
    const target = { voters, learners };
    if (elections.isLeading && half !== true)
      elections.isLeading = await changeByNode(this.peers, target, elections.hasMajority);
    else {
      elections.isLeading = false;
      await changeByPeer(this.peers, target, half === true, peers);
    }
  }

  /**
   * Asks the node to transfer leadership to `peer`. That peer is elected as soon as it receives TimeoutNow,
   * unless the step sets `fails`.
   */
  async #transfer({ peer, fails, open }: StepOf<'transfer'>): Promise<void> {
    const { harness, peers, elections } = this;
    const [, withinMs] = harness.settings.electionMs;
    const transfer = harness.client.requestTransfer(peer, withinMs);
    if (!elections.isLeading) {
      await harness.time.within(transfer, harness.paceMs);
      return;
    }
    peers.successor = undefined;
    const hasTimeoutNow = (): boolean => peers.successor === peer;
    const waiting = harness.time.until('n1 sends TimeoutNow', hasTimeoutNow, { withinMs });
    await harness.time.within(Promise.race([transfer, completes(waiting).catch(ignoreTestEnd)]), withinMs);
    if (hasTimeoutNow() && fails !== true) {
      elections.isLeading = false;
      await peers.electPeer(peer);
    }
    if (open !== true) await transfer;
  }

  /**
   * Waits for a slow node, because the later steps assume that it has the entries. Otherwise a restart would have
   * nothing to lose, and a node with the bug would pass.
   */
  async #append(keys: readonly string[], { peers: receivers }: StepOf<'append'>): Promise<void> {
    const { peers, harness } = this;
    const isSilent = (): boolean => peers.connectedLeader?.isReplicated === false && !peers.disk.isStalled;
    await peers.append(keys, receivers);
    if (!isSilent()) return;
    const hasResponded = await harness.time.succeeds(async () => {
      await peers.append([], receivers);
      return !isSilent();
    });
    if (!hasResponded && harness.time.wasOverloaded)
      throw new Inconclusive('n1 acknowledges the new entries', 'it did not respond in time');
  }

  async #restart({ power }: StepOf<'restart'>): Promise<void> {
    this.elections.isLeading = false;
    // End the check that the node stays silent during a disk stall, and only then kill the node. A process
    // that was blocked on its disk may run for a moment before dying, and is allowed to respond in that
    // moment.
    this.peers.disk.resume();
    try {
      await this.harness.restart(power === true ? 'power-cut' : 'kill');
      if (this.hasChangedMembers) await refreshVoterConfigs(this.peers);
    } catch (error) {
      // Report a crash only if the node exited. A timeout is not a crash, because a correct node may start
      // slowly on an overloaded machine.
      if (!(error instanceof NodeStartError) || error.reason !== 'exited') throw error;
      throw crashViolation(this.harness.inaction, error.message, error.output);
    }
  }

  async #stallDisk(): Promise<void> {
    if (!this.peers.disk.isStalled && (await this.harness.disk.tryStall())) this.peers.disk.stall();
  }

  async #pauseNode(): Promise<void> {
    this.harness.judge.event('n1 is paused', 'paused');
    await this.harness.cluster.pause(realNode);
    this.peers.isNodePaused = true;
  }
}

function describeLinks({ to, hears: inbound = [] }: StepOf<'connect'>): string {
  const links = to.length === 0 ? 'n1 is isolated' : `n1 is connected to ${to.join(', ')}`;
  return inbound.length === 0 ? links : `${links}, and still receives messages from ${inbound.join(', ')}`;
}
