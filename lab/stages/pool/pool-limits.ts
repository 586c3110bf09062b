/** Keeps a pool within its `Budget`: takes the readings, and cancels the youngest cluster before a limit is reached. */
import type { Plan } from '../../formats/plan/plan.ts';
import type { BuiltNode } from '../../hosts/choose-cluster.ts';
import { thisMachine, type Limit } from '../../os/limits/machine.ts';
import { processUseMeter } from '../../os/limits/process-use.ts';
import { sum } from '../../support/sum.ts';
import { Budget, type BudgetedCluster } from './budget.ts';
import { DataMeter } from './data-meter.ts';
import type { UseSample } from './node-cost.ts';

/** A cluster's place in the budget, until it is disposed of. */
export interface Lease extends Disposable {
  /** Aborts if the cluster must make room. */
  readonly revoked: AbortSignal;
}

type Read = () => Omit<UseSample, 'ms' | 'nodes'> & { readonly limits: readonly Limit[] };

interface Tenant {
  readonly nodes: number;
  readonly sinceMs: number;
  readonly revoke: AbortController;
}

/** A reading takes some milliseconds with a hundred nodes. */
const intervalMs = 500;
/** The time for a cancelled cluster to free what it has, before the next one is cancelled. */
const releaseMs = 2_000;

export class PoolLimits implements Disposable {
  readonly #budget: Budget;
  readonly #read: Read;
  readonly #capacity: BuiltNode['capacity'];
  readonly #timer = setInterval(() => this.#check(), intervalMs).unref();
  /** The oldest first. */
  readonly #tenants = new Set<Tenant>();
  #readMs = performance.now();
  #revokedMs = -Infinity;
  /** The size of the next cluster is not known, so the largest so far stands in for it. */
  #nodesMax = 0;
  #hasFilledEngine = false;

  constructor(capacity: BuiltNode['capacity'], read = machineReader(), cores = thisMachine().cores) {
    this.#capacity = capacity;
    this.#read = read;
    this.#budget = new Budget(cores);
    this.#check();
  }

  get limitedBy(): string | undefined {
    return this.#hasFilledEngine ? this.#capacity?.name : this.#budget.limitedBy;
  }

  admits(): boolean {
    const running = budgeted([...this.#tenants]);
    if (running.length === 0) return true;
    const wanted = sum(running.map(({ nodes }) => nodes)) + this.#nodesMax;
    const fits = wanted <= (this.#capacity?.nodesMax ?? Infinity);
    this.#hasFilledEngine ||= !fits;
    return fits && this.#budget.admits(running, this.#nodesMax);
  }

  lease(plan: Pick<Plan, 'nodes' | 'voters'>): Lease {
    // A plan may name many spare nodes, but they join one at a time.
    const nodes = Math.min(plan.nodes.length, plan.voters.length + 1);
    const tenant = { nodes, sinceMs: performance.now(), revoke: new AbortController() };
    this.#nodesMax = Math.max(this.#nodesMax, nodes);
    this.#tenants.add(tenant);
    return { revoked: tenant.revoke.signal, [Symbol.dispose]: () => void this.#tenants.delete(tenant) };
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }

  #check(): void {
    const [{ limits, ...use }, nowMs, tenants] = [this.#read(), performance.now(), [...this.#tenants]];
    const nodes = sum(tenants.map((tenant) => tenant.nodes));
    this.#budget.see({ ...use, nodes, ms: Math.max(1, nowMs - this.#readMs) }, limits);
    this.#readMs = nowMs;
    const staying = tenants.filter(({ revoke }) => !revoke.signal.aborted);
    const isReleasing = staying.length < tenants.length && nowMs - this.#revokedMs < releaseMs;
    if (isReleasing || !this.#budget.isExceeded(budgeted(staying))) return;
    this.#revokedMs = nowMs;
    staying.at(-1)?.revoke.abort();
  }
}

function budgeted(tenants: readonly Tenant[]): BudgetedCluster[] {
  return tenants.map(({ nodes, sinceMs }) => ({ nodes, ageMs: performance.now() - sinceMs }));
}

function machineReader(): Read {
  const [machine, readProcesses, data] = [thisMachine(), processUseMeter(), new DataMeter()];
  return () => {
    const processes = readProcesses();
    const ofLab = processes.filter(({ owner }) => owner === 'lab').map(({ pid }) => pid);
    const files = machine.openFiles(ofLab);
    return {
      processes,
      dataBytes: data.read([process.pid, ...ofLab]),
      openFiles: files[0] === undefined ? 0 : files[0].total - files[0].free,
      limits: [...machine.limits(), ...files],
    };
  };
}
