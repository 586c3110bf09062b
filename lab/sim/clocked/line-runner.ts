/** Executes the lines of a scenario with separate clocks. `lab/scenario/clock-modes.ts` says which there are. */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { ScenarioNames } from '../../scenario/names.ts';
import { nodesOf, type Action, type ActionOf } from '../../scenario/actions/action.ts';
import type { Nodes } from '../../scenario/line.ts';
import { tickMs, type ClockedExecutor } from './executor.ts';
import type { ClockedNode } from './clocked-node.ts';
import { runUntil } from './healed.ts';
import { converge, performOperation, readAtEachLeader, readBack, sendReads } from './operations.ts';
import { Turn } from './turn.ts';
import { waitFor, waitForLeader } from './waits.ts';
import { callNode } from './clerks/call-node.ts';
import { restartsNodes } from '../../scenario/fault-traits.ts';
import { fillLog } from './clerks/fill-log.ts';
import { serveOperations } from './clerks/serve-operations.ts';
import { serveAt, serveClerks } from './clerks/serve-clerks.ts';

/**
 * The time that a node gets to act on a late message, or on a request for a snapshot. It is one heartbeat
 * interval, far below an election timeout.
 */
const reactionMs = 50;

/** The nodes that a line's words stood for when it began. */
interface Targets {
  readonly nodes: readonly ClockedNode[];
  readonly peers: readonly ClockedNode[];
}

export class LineRunner {
  readonly #executor: ClockedExecutor;
  readonly #names: ScenarioNames;
  /** What each word of a kill stood for. After `kill leader`, `restart leader` means the same node. */
  readonly #killed = new Map<string, readonly ClockedNode[]>();

  constructor(executor: ClockedExecutor) {
    const voters = executor.nodes.map(({ id }) => id);
    this.#executor = executor;
    this.#names = new ScenarioNames(
      () => ({ leader: executor.leader?.id ?? null, voters }),
      seededRandom(forkSeed(executor.seed, 'names')),
    );
  }

  async run(action: Action): Promise<Targets & { readonly hasSucceeded: boolean }> {
    const executor = this.#executor;
    if (this.#needsLeader(action) && executor.leader === undefined && !(await waitForLeader(executor)))
      return { nodes: [], peers: [], hasSucceeded: false };
    const targets = this.#targetsOf(action);
    const hasSucceeded = await this.#perform(action, targets);
    await executor.clerks?.receive();
    return { ...targets, hasSucceeded };
  }

  async #perform(action: Action, { nodes, peers }: Targets): Promise<boolean> {
    const executor = this.#executor;
    const { clerks } = executor;
    const inTurn = (run: (turn: Turn) => Promise<boolean>): Promise<boolean> =>
      this.#onEach({ nodes, peers }, (node) => node.isUp && run(new Turn(executor, node, peers)));
    switch (action.kind) {
      case 'let':
        return this.#names.bind(action) === undefined;
      case 'elect':
        return inTurn((turn) => turn.elect());
      case 'run-until':
        return inTurn((turn) =>
          turn[
            (
              { campaigns: 'campaign', commits: 'commit', applies: 'apply', 'catches-up': 'catchUp' } as const
            )[action.goal]
          ](),
        );
      case 'run-round-trips':
        return peers.length > 0 && inTurn((turn) => turn.exchange(action.roundTrips, action.interference));
      case 'run-for':
        return inTurn((turn) => turn.passTime(action.ms));
      case 'release':
        return this.#release();
      case 'stall':
        return (
          executor.nodes.every(({ process }) => process.goroutines !== undefined) &&
          this.#stall(nodes, action)
        );
      case 'resume':
        for (const node of nodes) if (node.resume()) await node.refresh();
        return true;
      case 'heal':
        for (const node of nodes) executor.isolated.delete(node);
        return true;
      case 'call':
        return this.#onEach(
          { nodes, peers },
          (node) => clerks !== undefined && callNode(executor, clerks, node, action),
        );
      case 'serve':
        return clerks !== undefined && serveOperations(executor, clerks, action.count);
      case 'fill':
        return clerks !== undefined && fillLog(executor, clerks, action.count);
      case 'resend':
        return this.#onEach({ nodes, peers }, (node) => node.isUp && (clerks?.resend(node) ?? false));
      case 'converge-at':
        return this.#onEach(
          { nodes, peers },
          (node) => clerks !== undefined && serveAt(executor, clerks, node),
        );
      case 'send':
        return this.#onEach({ nodes, peers }, (node) => node.isUp && this.#send(node, action));
      case 'inject':
        if (restartsNodes(action.fault))
          for (const word of action.fault.target.split('+'))
            this.#killed.set(word, [...this.#killedAs(word), ...this.#resolve(word)]);
        return this.#onEach({ nodes, peers }, (node) => node.isUp && this.#inject(node, action));
      case 'restart':
        return this.#onEach({ nodes, peers }, (node) => this.#restart(node));
      case 'sleep':
        await runUntil(executor, () => false, action.ms);
        return true;
      case 'wait':
        return waitFor(executor, action, nodes);
      case 'perform':
        return performOperation(executor, action, () => this.#resolve(action.at));
      case 'read-back':
        return (await converge(executor)) && readBack(executor);
      case 'converge':
        if (clerks !== undefined) return serveClerks(executor, clerks);
        if (!(await converge(executor))) return false;
        if (executor.cluster.hidesState === true) await readAtEachLeader(executor);
        else if (!executor.cluster.reportsCommands) await readBack(executor);
        return true;
      default:
        throw new TypeError(`${action.kind} needs one clock`);
    }
  }

  async #onEach(
    { nodes, peers }: Targets,
    act: (node: ClockedNode) => Promise<boolean> | false,
  ): Promise<boolean> {
    let hasSucceeded = nodes.length > 0;
    for (const node of nodes) {
      if (this.#executor.ending() !== undefined) break;
      if (!(await act(node))) hasSucceeded = false;
      for (const each of [node, ...peers]) await each.refresh();
    }
    return hasSucceeded;
  }

  async #send(node: ClockedNode, action: ActionOf<'send'>): Promise<boolean> {
    if (action.f === 'read') return sendReads(this.#executor, node, action);
    for (let sent = 0; sent < action.count; sent += 1) await this.#executor.write(node, action);
    return this.#executor.writes.slice(-action.count).every(({ outcome }) => outcome !== 'rejected');
  }

  async #inject(node: ClockedNode, { fault }: ActionOf<'inject'>): Promise<boolean> {
    if (fault.kind === 'snapshot') {
      await node.requestSnapshot();
      await node.clock.advance(reactionMs);
    } else if (fault.kind === 'stalled-disk') return node.process.stallDisk?.(true) ?? false;
    else if (fault.kind === 'partition') this.#executor.isolated.add(node);
    else this.#executor.kill(node);
    if (fault.kind === 'power-cut') node.process.cutPower();
    return true;
  }

  async #stall(nodes: readonly ClockedNode[], action: ActionOf<'stall'>): Promise<boolean> {
    for (const node of nodes)
      if (action.point === 'applyCh' && this.#executor.clerks === undefined) await node.stallService();
      else node.stalls.arm(action);
    return true;
  }

  async #restart(node: ClockedNode): Promise<boolean> {
    for (const [word, nodes] of this.#killed)
      this.#killed.set(
        word,
        nodes.filter((each) => each !== node),
      );
    this.#executor.kill(node);
    await this.#executor.start(node);
    return true;
  }

  async #release(): Promise<boolean> {
    const { messages, clerks } = this.#executor;
    const released = await messages.release();
    if (clerks !== undefined) released.push(...(await clerks.messages.release()));
    const involved = new Set(released.flatMap(({ caller, callee }) => [callee, caller]));
    for (const _ of this.#executor.ticks(reactionMs)) {
      await messages.roundTrip(({ what }) => (what === 'responses' ? 'deliver' : 'wait'));
      for (const { clock } of involved) await clock.advance(tickMs);
    }
    for (const node of involved) if (node !== clerks?.host) await node.refresh();
    return released.length > 0;
  }

  #needsLeader(action: Action): boolean {
    const lists = action.kind === 'let' ? [action.selector, action.except ?? ''] : nodesOf(action);
    return lists
      .flatMap((list) => list.split('+'))
      .filter((word) => action.kind !== 'restart' || this.#killedAs(word).length === 0)
      .some((word) => word === 'leader' || word === 'followers');
  }

  #targetsOf(action: Action): Targets {
    if (action.kind === 'restart') return { nodes: this.#toRestart(action), peers: [] };
    const [
      own = ['resume', 'heal'].includes(action.kind) ? 'all' : '',
      others = action.kind === 'elect' ? 'all' : '',
    ] = nodesOf(action);
    const nodes = this.#resolve(own);
    return { nodes, peers: this.#resolve(others).filter((peer) => !nodes.includes(peer)) };
  }

  /** In released files, `restart all` also restarts the nodes that have started since `kill all`. */
  #toRestart({ nodes }: ActionOf<'restart'>): ClockedNode[] {
    const named = nodes
      ?.split('+')
      .flatMap((word) =>
        word !== 'all' && this.#killedAs(word).length > 0 ? this.#killedAs(word) : this.#resolve(word),
      );
    return this.#executor.nodes.filter((node) => named?.includes(node) ?? !node.isUp);
  }

  #killedAs(word: string): readonly ClockedNode[] {
    return this.#killed.get(word) ?? [];
  }

  #resolve(nodes: Nodes): ClockedNode[] {
    const ids = this.#names.resolve(nodes);
    return this.#executor.nodes.filter(({ id }) => ids.includes(id));
  }
}
