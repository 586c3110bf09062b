/** Takes the steps of a small test: one real node, its clients, and peers that are right. */
import { NodeStartError, type Cluster, type NodeExit } from '../cluster/cluster.ts';
import { askedNode, heartbeatMs, type AskedCluster } from '../rules/asked-cluster.ts';
import { untilQuiet, untilServed } from '../rules/own-entries.ts';
import { changeByNode, changeByPeer, lookAtVoters } from './change-members.ts';
import { NodeClients } from './node-clients.ts';
import { NodeElections } from './node-elections.ts';
import { ProvedMistake } from './proved-mistake.ts';
import { RightPeers } from './right-peers.ts';
import type { Step, StepOf } from './steps.ts';
import type { Lesson } from './lesson.ts';

const keys = ['x', 'y'] as const;
const outputLines = 3;
/** The node may stand still meanwhile. */
const inSleep: readonly Step['do'][] = ['lead', 'append', 'write', 'retry', 'read', 'swap'];

export class Player extends RightPeers {
  readonly elections = new NodeElections(this);
  readonly clients = new NodeClients(this, () => this.elections.isLeading && this.elections.hasMajority);
  /** When the mistake was there. Later messages prove nothing. */
  provedMs = Infinity;
  /** Whether a step has changed the configuration. */
  hasChanged = false;
  #isBehind = false;

  constructor(cluster: Cluster, settings: AskedCluster, lesson: Lesson) {
    super(cluster, settings, lesson);
    this.fate = (to, call) => this.elections.fateOf(to, call);
  }

  async begin(): Promise<void> {
    this.cluster.onExit((exit) => this.#exited(exit));
    await this.play();
    await this.cluster.start(askedNode);
    if (this.lesson.hasOwnEntries) await this.#prepare();
  }

  /** The number of the step, from 1 on, is in the evidence. */
  async take(step: Step, number: number): Promise<void> {
    this.answers.step = `step ${number}`;
    if (!inSleep.includes(step.do)) await this.goOn();
    await this.#take(step);
    this.throwBreach();
    this.throwContradiction();
  }

  /** Wrong answers need no further steps. */
  throwContradiction(): void {
    const contradiction = this.answers.contradiction();
    if (contradiction === undefined) return;
    this.provedMs = contradiction.atMs;
    throw new ProvedMistake('answers', 'answers of one register a key', contradiction.says);
  }

  /** Whatever still waits ends at once. */
  breakOff(): void {
    this.time.end();
  }

  /** Nothing keeps the node from its work any more. */
  async goOn(): Promise<void> {
    if (!this.isAsleep) return;
    this.event('n1 goes on');
    await this.cluster.resume(askedNode);
    this.isAsleep = false;
  }

  /** The disk of the node takes everything again. */
  async mendDisk(): Promise<void> {
    const { isStalled } = this.disk;
    this.disk.works();
    if (isStalled) await this.cluster.resumeDisk(askedNode);
  }

  /** The node leads until it has written its own entries. Then the others lead, with its log. */
  async #prepare(): Promise<void> {
    this.isLearning = true;
    for (const node of this.cluster.nodes) this.follower(node).log.clear([]);
    await this.elections.call({ by: [...this.others] });
    await untilServed(this);
    await untilQuiet(this);
    this.elections.isLeading = false;
    await this.letLead();
    this.leader?.append({ term: this.leader.term, command: null });
    await this.append([], 'all');
    this.retire();
    this.isLearning = false;
  }

  #take(step: Step): Promise<unknown> | undefined {
    switch (step.do) {
      case 'behind':
        this.#beginBehind();
        return undefined;
      case 'ask':
        this.elections.isLeading &&= !this.isConnected(step.peer);
        return this.askForVote(step);
      case 'lead':
        return this.#lead(step);
      case 'append': {
        // Only what nobody writes again shows whether the snapshot was installed.
        const written = Array.from(
          { length: step.writes },
          (_, at) => keys[this.#isBehind ? 0 : at % 2] ?? 'x',
        );
        return this.append(written, step.peers);
      }
      case 'repeat':
        return this.#repeat(step);
      case 'echo':
        this.echoes = true;
        return undefined;
      case 'late':
        return this.#late();
      case 'install':
        return this.#install();
      case 'elect':
        return this.elections.call(step);
      case 'members':
        return this.#changeMembers(step);
      case 'connect':
        this.event(linksInWords(step));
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
        this.retire();
        return this.time.wait(this.settings.electionMs[1] + 2 * heartbeatMs);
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
    const { snapshot } = this.lesson;
    if (snapshot === undefined) return;
    this.#isBehind = true;
    const { call, holds } = snapshot;
    const place = { index: call.lastIncludedIndex, term: call.lastIncludedTerm };
    const installed = { type: 'InstallSnapshot' as const, ...call, term: place.term, offset: 0, done: true };
    for (const peer of this.peers) {
      const follower = this.follower(peer);
      follower.log.install(place);
      Object.assign(follower, { term: place.term, installed });
    }
    for (const key of keys) {
      const value = holds.get(key);
      if (value !== undefined) this.answers.begin('n2', { f: 'write', key, value })({ type: 'ok' });
    }
  }

  /** The next step finds that the node has heard its new leader. */
  async #lead({ peer, term }: StepOf<'lead'>): Promise<void> {
    this.elections.isLeading = false;
    await this.letLead(peer, term === 'same');
    const { leader } = this;
    if (leader !== undefined && this.isConnected(leader.name))
      await this.time.within(leader.show(), this.lesson.paceMs);
  }

  /** Sends an append again whose entries the node has all acknowledged. */
  async #repeat({ back, count }: StepOf<'repeat'>): Promise<void> {
    const { leader } = this;
    if (leader === undefined || !this.isConnected(leader.name)) return;
    const previous = Math.max(leader.log.base.index, leader.matched - back);
    if (previous <= leader.matched) await leader.repeat(previous, Math.min(count, leader.matched - previous));
  }

  /** The leader before got one more write, of which it had told nobody. */
  async #late(): Promise<void> {
    const { former } = this;
    if (former === undefined || !this.isConnected(former.name)) return;
    this.appendWrite(former, 'x');
    const own = this.follower(former.name);
    if (own.term === former.term) own.log = former.log.copy();
    await former.repeat(former.log.last.index - 1, 1);
  }

  /** A leader may send its snapshot at any time. */
  async #install(): Promise<void> {
    const { leader } = this;
    if (leader !== undefined && this.isConnected(leader.name)) await leader.install();
  }

  async #changeMembers({ voters, learners = [], half, peers }: StepOf<'members'>): Promise<void> {
    this.hasChanged = true;
    const elections = this.elections;
    const to = { voters, learners };
    if (elections.isLeading && half !== true)
      elections.isLeading = await changeByNode(this, to, elections.hasMajority);
    else {
      elections.isLeading = false;
      await changeByPeer(this, to, half === true, peers);
    }
  }

  /** The successor takes over as soon as the node tells it to. */
  async #handOver({ peer, fails, open }: StepOf<'transfer'>): Promise<void> {
    const { paceMs } = this.lesson;
    const [, withinMs] = this.settings.electionMs;
    const transfer = this.client
      .operate('POST', '/leader', { to: peer }, {}, withinMs)
      .catch(() => undefined);
    if (!this.elections.isLeading) {
      await this.time.within(transfer, paceMs);
      return;
    }
    this.successor = undefined;
    const isTold = (): boolean => this.successor === peer;
    const timeoutNow = this.time.until('n1 tells its successor', isTold, withinMs).catch(() => undefined);
    await this.time.within(Promise.race([transfer, timeoutNow]), withinMs);
    if (isTold() && fails !== true) {
      this.elections.isLeading = false;
      await this.letLead(peer);
    }
    if (open !== true) await transfer;
  }

  async #restart(power: boolean): Promise<void> {
    this.event(power ? 'n1 loses its power, and is started again' : 'n1 is killed, and started again');
    this.elections.isLeading = false;
    // A process that waits for its disk may go on for a moment before it ends.
    this.disk.works();
    await (power ? this.cluster.cutPower(askedNode) : this.cluster.kill(askedNode));
    this.messages.restarted();
    if (this.leader !== undefined) this.leader.hasRestarted = true;
    try {
      await this.cluster.start(askedNode);
      if (this.hasChanged) await lookAtVoters(this);
    } catch (error) {
      // On a busy machine a right node may take long.
      if (!(error instanceof NodeStartError) || error.reason !== 'exited') throw error;
      throw ended(error.message, error.output);
    }
  }

  async #stall(): Promise<void> {
    // Some machines have no disks that can stall, and one that stalls already does not begin anew.
    if (this.cluster.steadyPower !== undefined || this.disk.isStalled) return;
    this.event('the disk of n1 takes nothing any more');
    await this.cluster.stallDisk(askedNode);
    this.disk.stall();
  }

  async #sleep(): Promise<void> {
    this.event('the process of n1 stands still');
    await this.cluster.pause(askedNode);
    this.isAsleep = true;
  }

  #exited({ node, code, signal, output }: NodeExit): void {
    if (node !== askedNode || this.time.isOver) return;
    this.breach ??= ended(`n1 ended ${signal === null ? `with exit code ${code}` : `by ${signal}`}`, output);
  }
}

function linksInWords({ to, hears = [] }: StepOf<'connect'>): string {
  const links = to.length === 0 ? 'n1 is cut off' : `n1 is connected with ${to.join(', ')}`;
  return hears.length === 0 ? links : `${links}, and hears ${hears.join(', ')}`;
}

function ended(how: string, output: string): ProvedMistake {
  const last = output.trimEnd().split('\n').slice(-outputLines).join(' ');
  return new ProvedMistake('runs-on', 'a node that runs on', last === '' ? how : `${how}: ${last}`);
}
