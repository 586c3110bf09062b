/** Takes the steps of a small test: one real node, its clients, and peers that are right. */
import { NodeStartError, type NodeExit } from '../../cluster/cluster.ts';
import { comesAbout, inBackground } from '../harness/outcome.ts';
import { heartbeatMs, realNode } from '../harness/settings.ts';
import { outputLines, type Harness } from '../harness/harness.ts';
import { changeByNode, changeByPeer, lookAtVoters } from './change-members.ts';
import type { Lesson } from './lesson.ts';
import { NodeClients } from './node-clients.ts';
import { NodeElections } from './node-elections.ts';
import { ProvedMistake } from './proved-mistake.ts';
import { RightPeers } from './correct-peers.ts';
import type { Step, StepOf } from './steps.ts';

const keys = ['x', 'y'] as const;
/** The node may stand still meanwhile. */
const inSleep: readonly Step['do'][] = ['lead', 'append', 'write', 'retry', 'read', 'swap'];

export class Player {
  readonly harness: Harness;
  readonly peers: RightPeers;
  readonly elections: NodeElections;
  readonly clients: NodeClients;
  /** When the mistake was there. Later messages prove nothing. */
  provedMs = Infinity;
  /** Whether a step has changed the configuration. */
  hasChanged = false;
  #isBehind = false;

  constructor(harness: Harness, lesson: Lesson) {
    this.harness = harness;
    this.peers = new RightPeers(harness, lesson);
    this.elections = new NodeElections(this.peers);
    this.clients = new NodeClients(this.peers, () => this.elections.isLeading && this.elections.hasMajority);
    harness.peers.fate = (to, call) => this.elections.fateOf(to, call);
  }

  async begin(): Promise<void> {
    this.harness.cluster.onExit((exit) => this.#onExit(exit));
    await this.harness.peers.play();
    await this.harness.cluster.start(realNode);
    if (this.peers.lesson.hasOwnEntries) await this.#prepare();
  }

  /** The number of the step, from 1 on, is in the evidence. */
  async take(step: Step, number: number): Promise<void> {
    this.peers.answers.step = `step ${number}`;
    if (!inSleep.includes(step.do)) await this.goOn();
    await this.#take(step);
    this.harness.judge.throwBreach();
    this.throwContradiction();
  }

  /** Wrong answers need no further steps. */
  throwContradiction(): void {
    const contradiction = this.peers.answers.contradiction();
    if (contradiction === undefined) return;
    this.provedMs = contradiction.atMs;
    throw new ProvedMistake('answers', 'answers of one register a key', contradiction.says);
  }

  /** Nothing keeps the node from its work any more. */
  async goOn(): Promise<void> {
    if (!this.peers.isAsleep) return;
    this.harness.judge.event('n1 goes on');
    await this.harness.cluster.resume(realNode);
    this.peers.isAsleep = false;
  }

  /** The disk of the node takes everything again. */
  async mendDisk(): Promise<void> {
    const { isStalled } = this.peers.disk;
    this.peers.disk.works();
    if (isStalled) await this.harness.cluster.resumeDisk(realNode);
  }

  /** The node leads until it has written its own entries. Then the others lead, with its log. */
  async #prepare(): Promise<void> {
    const { harness, peers, elections } = this;
    harness.judge.isLearning = true;
    for (const node of harness.cluster.nodes) harness.peers.follower(node).log.clear([]);
    await elections.call({ by: [...peers.others] });
    await harness.untilServed();
    await harness.untilQuiet();
    elections.isLeading = false;
    await peers.letLead();
    peers.leader?.append({ term: peers.leader.term, command: null });
    await peers.append([], 'all');
    peers.retire();
    harness.judge.isLearning = false;
    harness.evidence.reset();
  }

  #take(step: Step): Promise<unknown> | undefined {
    switch (step.do) {
      case 'behind':
        this.#beginBehind();
        return undefined;
      case 'ask':
        this.elections.isLeading &&= !this.peers.isConnected(step.peer);
        return this.peers.requestVote(step);
      case 'lead':
        return this.#lead(step);
      case 'append': {
        // Only what nobody writes again shows whether the snapshot was installed.
        const keyAt = (_: unknown, at: number): string => (this.#isBehind || at % 2 === 0 ? 'x' : 'y');
        return this.peers.append(Array.from({ length: step.writes }, keyAt), step.peers);
      }
      case 'repeat':
        return this.#repeat(step);
      case 'echo':
        this.peers.echoes = true;
        return undefined;
      case 'late':
        return this.#late();
      case 'install':
        // A leader may send its snapshot at any time.
        return this.peers.connectedLeader?.install();
      case 'elect':
        return this.elections.call(step);
      case 'members':
        return this.#changeMembers(step);
      case 'connect':
        this.harness.judge.event(linksInWords(step));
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
        return this.#handOver(step);
      case 'wait':
        this.peers.retire();
        return this.harness.time.wait(this.harness.settings.electionMs[1] + 2 * heartbeatMs);
      case 'restart':
        return this.#restart(step.power === true);
      case 'stall':
        return this.#stall();
      case 'works':
        return this.mendDisk();
      case 'sleep':
        return this.#sleep();
      case 'snapshot':
        return this.clients.askForSnapshot();
      case 'question':
        throw new Error('a question is asked, and not played');
    }
  }

  /** The peers have a snapshot that the node does not have, and nothing else yet. */
  #beginBehind(): void {
    const { snapshot } = this.peers.lesson;
    if (snapshot === undefined) return;
    this.#isBehind = true;
    const { call, holds } = snapshot;
    const place = { index: call.lastIncludedIndex, term: call.lastIncludedTerm };
    const installed = { type: 'InstallSnapshot' as const, ...call, term: place.term, offset: 0, done: true };
    for (const peer of this.harness.peers.voters) {
      const follower = this.harness.peers.follower(peer);
      follower.log.install(place);
      Object.assign(follower, { term: place.term, installed });
    }
    for (const key of keys) {
      const value = holds.get(key);
      if (value !== undefined) this.peers.answers.begin('n2', { f: 'write', key, value })({ type: 'ok' });
    }
  }

  /** The next step finds that the node has heard its new leader. */
  async #lead({ peer, term }: StepOf<'lead'>): Promise<void> {
    this.elections.isLeading = false;
    await this.peers.letLead(peer, term === 'same');
    const leader = this.peers.connectedLeader;
    if (leader !== undefined) await this.harness.time.within(leader.show(), this.peers.lesson.paceMs);
  }

  /** Sends an append again whose entries the node has all acknowledged. */
  async #repeat({ back, count }: StepOf<'repeat'>): Promise<void> {
    const leader = this.peers.connectedLeader;
    if (leader === undefined) return;
    const previous = Math.max(leader.log.base.index, leader.matched - back);
    if (previous <= leader.matched) await leader.repeat(previous, Math.min(count, leader.matched - previous));
  }

  /** The leader before got one more write, of which it had told nobody. */
  async #late(): Promise<void> {
    const { former } = this.peers;
    if (former === undefined || !this.peers.isConnected(former.name)) return;
    this.peers.appendWrite(former, 'x');
    const own = this.harness.peers.follower(former.name);
    if (own.term === former.term) own.log = former.log.copy();
    await former.repeat(former.log.last.index - 1, 1);
  }

  async #changeMembers({ voters, learners = [], half, peers }: StepOf<'members'>): Promise<void> {
    this.hasChanged = true;
    const { elections } = this;
    const to = { voters, learners };
    if (elections.isLeading && half !== true)
      elections.isLeading = await changeByNode(this.peers, to, elections.hasMajority);
    else {
      elections.isLeading = false;
      await changeByPeer(this.peers, to, half === true, peers);
    }
  }

  /** The successor takes over as soon as the node tells it to. */
  async #handOver({ peer, fails, open }: StepOf<'transfer'>): Promise<void> {
    const { harness, peers, elections } = this;
    const [, withinMs] = harness.settings.electionMs;
    const transfer = harness.client.requestTransfer(peer, withinMs);
    if (!elections.isLeading) {
      await harness.time.within(transfer, peers.lesson.paceMs);
      return;
    }
    peers.successor = undefined;
    const isTold = (): boolean => peers.successor === peer;
    const timeoutNow = comesAbout(harness.time.until('n1 tells its successor', isTold, { withinMs })).catch(
      inBackground,
    );
    await harness.time.within(Promise.race([transfer, timeoutNow]), withinMs);
    if (isTold() && fails !== true) {
      elections.isLeading = false;
      await peers.letLead(peer);
    }
    if (open !== true) await transfer;
  }

  async #restart(power: boolean): Promise<void> {
    const { cluster, judge, disk } = this.harness;
    this.elections.isLeading = false;
    // A process that waits for its disk may go on for a moment before it ends.
    this.peers.disk.works();
    await (power ? disk.cutPower() : disk.kill());
    judge.messages.restarted();
    if (this.peers.leader !== undefined) this.peers.leader.hasRestarted = true;
    try {
      await cluster.start(realNode);
      if (this.hasChanged) await lookAtVoters(this.peers);
    } catch (error) {
      // On a busy machine a right node may take long.
      if (!(error instanceof NodeStartError) || error.reason !== 'exited') throw error;
      throw endOfNode(error.message, error.output);
    }
  }

  async #stall(): Promise<void> {
    // A disk that stalls already does not begin anew.
    if (!this.peers.disk.isStalled && (await this.harness.disk.tryStall())) this.peers.disk.stall();
  }

  async #sleep(): Promise<void> {
    this.harness.judge.event('the process of n1 stands still');
    await this.harness.cluster.pause(realNode);
    this.peers.isAsleep = true;
  }

  #onExit({ node, code, signal, output }: NodeExit): void {
    if (node !== realNode || this.harness.time.isOver) return;
    const how = signal === null ? `with exit code ${code}` : `by ${signal}`;
    this.harness.judge.breach ??= endOfNode(`n1 ended ${how}`, output);
  }
}

function linksInWords({ to, hears = [] }: StepOf<'connect'>): string {
  const links = to.length === 0 ? 'n1 is cut off' : `n1 is connected with ${to.join(', ')}`;
  return hears.length === 0 ? links : `${links}, and hears ${hears.join(', ')}`;
}

function endOfNode(how: string, output: string): ProvedMistake {
  const last = output.trimEnd().split('\n').slice(-outputLines).join(' ');
  return new ProvedMistake('runs-on', 'a node that runs on', last === '' ? how : `${how}: ${last}`);
}
