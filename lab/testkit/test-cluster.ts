import type { CutKind } from '../cluster/network/links.ts';
import type { NodeId } from '../formats/history/history.ts';
import type { Fault } from '../formats/plan/plan.ts';
import type { ManualDriver, ActiveFault } from '../run/manual-driver.ts';
import { usage } from '../support/lab-error.ts';

/**
 * The nodes that a fault targets: a selector from docs/plan.md, such as `leader`, `followers:1` or `n2`, or a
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
}

type MemberChange = Extract<Fault, { kind: 'membership' }>['change'];

/** Faults that do not affect the network. `heal` lifts only network faults, so it leaves these active. */
const nodeFaults: ReadonlySet<Fault['kind']> = new Set([
  'kill',
  'power-cut',
  'stalled-disk',
  'failing-disk',
  'pause',
  'membership',
  'snapshot',
  'transfer',
  'burst',
  'rest',
]);
const leaderTimeoutMs = 10_000;
const pollIntervalMs = 20;

/** A cluster that a test controls directly. The history records its faults just like the faults of a plan. */
export class TestCluster implements AsyncDisposable {
  readonly nodes: readonly NodeId[];
  /** The run's folder. */
  readonly directory: string;
  readonly #driver: ManualDriver;
  readonly #dispose: () => Promise<void>;

  constructor(
    nodes: readonly NodeId[],
    directory: string,
    driver: ManualDriver,
    dispose: () => Promise<void>,
  ) {
    this.nodes = nodes;
    this.directory = directory;
    this.#driver = driver;
    this.#dispose = dispose;
  }

  /**
   * Returns the node that claims to be leader in the highest term, waiting up to 10 s for such a node. An
   * isolated leader can go on claiming leadership for a while. To wait for its successor, pass the isolated
   * node as `except`.
   */
  async leader({ except }: { readonly except?: NodeId | undefined } = {}): Promise<NodeId> {
    const { clock, signal } = this.#driver.stage;
    const untilNs = clock.nowNs() + leaderTimeoutMs * 1e6;
    for (;;) {
      const { leader } = this.#driver.stage.observer;
      if (leader !== null && leader !== except) return leader;
      if (clock.nowNs() > untilNs)
        throw new Error(
          `No ${except === undefined ? 'node' : `node except ${except}`} claimed to be leader within ${leaderTimeoutMs / 1_000} s. ${this.#roles()}`,
        );
      await clock.sleep(pollIntervalMs, signal).catch(() => undefined);
    }
  }

  /** Isolates the target from all other nodes. */
  partition(target: Targets, { cut = 'black-hole', direction }: PartitionOptions = {}): Promise<ActiveFault> {
    const names = targetOf(target);
    return this.injectFault(
      direction === undefined
        ? { kind: 'partition', shape: 'isolate', target: names, cut }
        : { kind: 'partition', shape: 'one-way', target: names, cut, direction },
    );
  }

  /** Kills the target with SIGKILL. `restart` starts it again with its data. */
  kill(target: Targets): Promise<ActiveFault> {
    return this.injectFault({ kind: 'kill', target: targetOf(target) });
  }

  /**
   * Kills the target with SIGKILL, and discards all data that it had not flushed. `restart` starts it again.
   * Rejects with `LabError('environment')` if the machine cannot inject disk faults (docs/plan.md).
   */
  cutPower(target: Targets): Promise<ActiveFault> {
    return this.injectFault({ kind: 'power-cut', target: targetOf(target) });
  }

  /** Pauses the target with SIGSTOP, until `resume` is called. */
  pause(target: Targets): Promise<ActiveFault> {
    return this.injectFault({ kind: 'pause', target: targetOf(target) });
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
    return this.injectFault(change === 'demote' ? fault : { ...fault, stays: true });
  }

  /** Injects any fault of docs/plan.md. Resolves when the fault is active. */
  injectFault(fault: Fault): Promise<ActiveFault> {
    return this.#driver.injectFault(fault);
  }

  /** @deprecated Use `injectFault`. */
  inflict(fault: Fault): Promise<ActiveFault> {
    return this.injectFault(fault);
  }

  /** Lifts every network fault: partitions, latency, lost responses and so on. */
  async heal(): Promise<void> {
    await this.#lift(({ fault }) => !nodeFaults.has(fault.kind));
  }

  /** Restarts the given killed node, or all killed nodes if none is given. */
  async restart(node?: NodeId): Promise<void> {
    await this.#liftOf(['kill', 'power-cut'], 'killed', node);
  }

  async resume(node?: NodeId): Promise<void> {
    await this.#liftOf(['pause'], 'paused', node);
  }

  /** Waits while the clients keep running. Rejects if the run ends meanwhile. */
  async sleep(ms: number): Promise<void> {
    const { clock, signal } = this.#driver.stage;
    await clock.sleep(ms, signal).catch(() => undefined);
    this.#driver.requireStage();
  }

  /**
   * Removes the cluster, as `await using` does at the end of its block. The test process cannot exit until the cluster is
   * removed.
   */
  async stop(): Promise<void> {
    await this.#dispose();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #lift(which: (fault: ActiveFault) => boolean): Promise<void> {
    this.#driver.requireStage();
    await this.#driver.liftAll(which);
  }

  async #liftOf(kinds: readonly Fault['kind'][], verb: string, node: NodeId | undefined): Promise<void> {
    const active = this.#driver.activeFaults.filter(({ fault }) => kinds.includes(fault.kind));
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

  #roles(): string {
    const { observer } = this.#driver.stage;
    const roles = this.nodes.map((node) => {
      const status = observer.status(node);
      return status === undefined
        ? `${node} does not respond`
        : `${node}: ${status.role} in term ${status.term}`;
    });
    return `${roles.join(', ')}.`;
  }
}

function targetOf(target: Targets): string {
  return typeof target === 'string' ? target : target.join('+');
}
