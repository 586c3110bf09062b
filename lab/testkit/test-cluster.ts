import type { CutKind } from '../network/links.ts';
import type { NodeId, Status } from '../formats/history/history.ts';
import {
  affectsLinks,
  killsNodes,
  pausesNodes,
  durationMsMax,
  type CorruptFault,
  type Fault,
} from '../formats/plan/plan.ts';
import type { ActiveFault } from '../run/manual-driver.ts';
import { usage } from '../support/lab-error.ts';
import { noArguments } from './check-arguments.ts';
import { clusterSignatures } from './cluster-signatures.ts';
import { guard, guardMethods } from './guard.ts';
import type { RunHistory } from './run-history.ts';
import { TestClient, type ClientOptions } from './test-client.ts';
import type { TestRun } from './test-run.ts';
import { nextStatus, waitFor, type Condition, type WaitOptions } from './wait-for.ts';

/**
 * The nodes that a fault targets: a selector from docs/reference/plan.md, such as `leader`, `followers:1` or `n2`, or a
 * list of node names.
 */
export type Targets = string | readonly NodeId[];

export interface PartitionOptions {
  /**
   * How links are cut. `black-hole` (the default) drops bytes, `close` closes connections, and `hold` delays
   * bytes until the partition is healed.
   */
  readonly cut?: CutKind;
  /** Cuts only one direction: the target cannot send (`outbound`), or cannot receive (`inbound`). */
  readonly direction?: 'inbound' | 'outbound';
  /** Cuts only the links between the target and these nodes. By default, all links of the target are cut. */
  readonly others?: Targets;
}

interface LeaderOptions {
  readonly except?: NodeId | undefined;
}

type DamageOptions = Partial<Pick<CorruptFault, 'how' | 'file' | 'at'>>;
type MemberChange = Extract<Fault, { kind: 'membership' }>['change'];

/** A cluster that a test controls directly. The history records its operations and faults, as in any other run. */
export class TestCluster implements AsyncDisposable {
  readonly nodes: readonly NodeId[];
  /** The run's folder. */
  readonly directory: string;
  /** The nodes' longest election timeout. Use multiples of it for waits that must suit slow systems too. */
  readonly electionTimeoutMs: number;
  readonly #run: TestRun;
  #writes = 0;

  constructor(run: TestRun) {
    this.nodes = run.plan.nodes;
    this.directory = run.directory;
    this.electionTimeoutMs = run.plan.electionMs[1];
    this.#run = run;
    guardMethods<TestCluster>(this, clusterSignatures(this.nodes));
  }

  /**
   * Returns the node that claims to be leader in the highest term, and waits for such a node like `waitFor`. An
   * isolated leader can go on claiming leadership for a while. To wait for its successor, pass the isolated
   * node as `except`.
   */
  leader({ except }: LeaderOptions = {}): Promise<NodeId> {
    const description = `a leader${except === undefined ? '' : ` other than ${except}`}`;
    return this.#run.act((driver) => waitFor(driver, description, () => this.#leaderExcept(except)));
  }

  /** Returns a client that sends its operations to `node` and to no other node. */
  client(node: NodeId, options?: ClientOptions): TestClient {
    return new TestClient(this.#run, node, options);
  }

  /**
   * Writes to `key` at the current leader, and retries like `waitFor` until a write is acknowledged. Every attempt
   * writes a new value, so that an attempt with an unknown outcome cannot hide a later stale read.
   */
  writeAtLeader(key: string, { except }: LeaderOptions = {}): Promise<{ node: NodeId; value: string }> {
    return this.waitFor(`a successful write to ${key}`, async () => {
      const node = this.#leaderExcept(except);
      if (node === undefined) return undefined;
      this.#writes += 1;
      const value = `${key}-${this.#writes}`;
      const { outcome } = await this.client(node).write(key, value);
      // A node that has just been deposed can forward the write, so confirm that it still leads.
      const { guarantees, observer } = this.#run.driver.context;
      const isGuess = !guarantees.reportsExactStatus && !observer.hasSeen.leader;
      return outcome === 'ok' && (isGuess || (await this.status(node))?.role === 'leader') && { node, value };
    });
  }

  /**
   * Ends the test's run, and returns its checked history. Before that, the lab lifts all faults, runs random
   * clients until the cluster has recovered, and reads every key again.
   */
  history(): Promise<RunHistory> {
    return this.#run.history();
  }

  /**
   * Returns the base URL of the node's client port. Requests that the test sends there are not recorded, so they
   * must not write to a key that the history contains.
   */
  address(node: NodeId): string {
    const { origin } = this.#run.driver.context.cluster.endpoint(node, 'clients');
    if (origin === undefined) throw usage('The nodes of this cluster have no network addresses.');
    return origin;
  }

  /** Returns the node's next status response, or undefined if the node is down or does not respond. */
  status(node: NodeId): Promise<Status | undefined> {
    return this.#run.act(({ context }) => nextStatus(context, node));
  }

  /** Returns all that the node has printed so far, with timestamps. */
  output(node: NodeId): Promise<string> {
    return this.#run.act(({ context }) => context.cluster.log(node));
  }

  /** Returns the number of bytes that the node has sent to its peers so far. */
  bytesSent(node: NodeId): Promise<number> {
    return this.#run.act(async ({ context }) => (await context.cluster.peerBytesSent()).get(node) ?? 0);
  }

  /**
   * Calls `condition` repeatedly until it returns something other than `false`, `null` or `undefined`, and returns
   * that value.
   * @param description what the test waits for, such as "n2 to catch up"
   * @throws PreconditionError after the timeout, with the nodes' latest statuses
   */
  waitFor<Value>(description: string, condition: Condition<Value>, options?: WaitOptions): Promise<Value> {
    return this.#run.act((driver) => waitFor(driver, description, condition, options));
  }

  /** Cuts the links between the target and the other nodes. */
  partition(
    target: Targets,
    { cut = 'black-hole', direction, others }: PartitionOptions = {},
  ): Promise<ActiveFault> {
    const links = {
      target: targetOf(target),
      cut,
      ...(others !== undefined && { others: targetOf(others) }),
    };
    return this.#inject(
      direction === undefined
        ? { kind: 'partition', shape: 'isolate', ...links }
        : { kind: 'partition', shape: 'one-way', ...links, direction },
    );
  }

  /** Kills the target with SIGKILL. `restart` starts it again with its data. */
  kill(target: Targets): Promise<ActiveFault> {
    return this.#injectEach({ kind: 'kill', target: targetOf(target) });
  }

  /**
   * Kills the target with SIGKILL, and discards all data that it had not flushed. `restart` starts it again.
   * Rejects with `LabError('environment')` if the machine cannot inject disk faults (docs/reference/plan.md).
   */
  cutPower(target: Targets): Promise<ActiveFault> {
    return this.#injectEach({ kind: 'power-cut', target: targetOf(target) });
  }

  /**
   * Kills the target, and damages its files once the other nodes have served without it (docs/reference/damage.md). `restart`
   * starts it again, unless it refuses.
   */
  corrupt(target: Targets, { how = 'flip', ...where }: DamageOptions = {}): Promise<ActiveFault> {
    return this.#inject({ kind: 'corrupt', target: targetOf(target), how, ...where });
  }

  /** Pauses the target with SIGSTOP, until `resume` is called. */
  pause(target: Targets): Promise<ActiveFault> {
    return this.#injectEach({ kind: 'pause', target: targetOf(target) });
  }

  /**
   * Requests a membership change from the leader, and resolves when the change has taken effect.
   * - `remove` removes a voter.
   * - `demote` makes a voter a learner, until the fault is lifted.
   * - `replace` swaps the target for a spare node.
   * - `add` makes a spare node a voter.
   *
   * A spare node is one of the `spares` of `startCluster`, or a node that was removed.
   */
  changeMembers(change: 'remove' | 'replace' | 'demote', target: Targets): Promise<ActiveFault>;
  changeMembers(change: 'add'): Promise<ActiveFault>;
  changeMembers(change: MemberChange, target: Targets = 'spare'): Promise<ActiveFault> {
    const fault = { kind: 'membership', change, target: targetOf(target) } as const;
    return this.#inject(change === 'demote' ? fault : { ...fault, stays: true });
  }

  /**
   * Isolates a node until the others have compacted the entries that it lacks, and resolves when it has installed a snapshot.
   * @throws PreconditionError if the lab sees no install
   */
  fallBehind(node: NodeId): Promise<void> {
    return this.#run.act((driver) =>
      driver.play('fall-behind', `fall-behind ${node}\nwait ${node} installs-snapshot`),
    );
  }

  /** Injects any fault of docs/reference/plan.md. Resolves when the fault is active. */
  injectFault(fault: Fault): Promise<ActiveFault> {
    return this.#inject(fault);
  }

  /** Lifts every network fault: partitions, latency, lost responses and so on. */
  async heal(): Promise<void> {
    await this.#lift(({ fault }) => affectsLinks(fault));
  }

  /** Restarts the given killed node, or all killed nodes if none is given. */
  async restart(node?: NodeId): Promise<void> {
    await this.#liftOf(killsNodes, 'killed', node);
  }

  async resume(node?: NodeId): Promise<void> {
    await this.#liftOf(pausesNodes, 'paused', node);
  }

  /** Waits while the clients keep running. Rejects if the run ends meanwhile. */
  async sleep(ms: number): Promise<void> {
    await this.#run.act(async (driver) => {
      await driver.context.sleep(Math.min(ms, durationMsMax));
      driver.requireActive();
    });
  }

  /**
   * Removes the cluster, as `await using` does at the end of its block. The test process cannot exit until the cluster is
   * removed.
   */
  async stop(): Promise<void> {
    await this.#run.dispose();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #inject(wanted: Fault): Promise<ActiveFault> {
    const { id, fault, nodes, lift } = await this.#run.act((driver) => driver.injectFault(wanted));
    return { id, fault, nodes, lift: guard('lift', lift, noArguments) };
  }

  /** Gives each node a fault of its own, so that they can return one by one. */
  async #injectEach(fault: Fault): Promise<ActiveFault> {
    const nodes = await this.#run.act((driver) => Promise.resolve(driver.nodesOf(fault.target)));
    if (nodes.length < 2) return this.#inject(fault);
    const each = await Promise.all(nodes.map((target) => this.#inject({ ...fault, target })));
    const lift = async (): Promise<void> => {
      await Promise.all(each.map((one) => one.lift()));
    };
    return { id: each[0]?.id ?? '', fault, nodes, lift: guard('lift', lift, noArguments) };
  }

  async #lift(which: (fault: ActiveFault) => boolean): Promise<void> {
    await this.#run.act((driver) => driver.liftAll(which));
  }

  async #liftOf(matches: (fault: Fault) => boolean, verb: string, node: NodeId | undefined): Promise<void> {
    const active = this.#run.driver.activeFaults.filter(({ fault }) => matches(fault));
    const concerned = node === undefined ? active : active.filter(({ nodes }) => nodes.includes(node));
    if (node !== undefined && concerned.length === 0)
      throw usage(`${node} is not currently ${verb} by this test.`);
    for (const { nodes } of concerned) {
      if (node !== undefined && nodes.length > 1)
        throw usage(
          `${node} was ${verb} as part of a group: ${nodes.join(', ')}. Omit the node name to bring back the whole group.`,
        );
    }
    await this.#lift((fault) => concerned.includes(fault));
  }

  #leaderExcept(except: NodeId | undefined): NodeId | undefined {
    const { leader } = this.#run.driver.context.observer;
    return leader === null || leader === except ? undefined : leader;
  }
}

function targetOf(target: Targets): string {
  return typeof target === 'string' ? target : target.join('+');
}
