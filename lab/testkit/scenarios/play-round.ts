/** Plays a round of the default plan on a test's cluster, where scripted operations take the place of the workload. */
import type { NodeId } from '../../formats/history/history.ts';
import { defaultTimes } from '../../formats/plan/generate/generate-plan.ts';
import type { Round } from '../../formats/plan/generate/rounds/round.ts';
import {
  restartsNodes,
  roundTimeoutFactor,
  stepNamed,
  type Fault,
  type RoundWait,
} from '../../formats/plan/plan.ts';
import type { ActiveFault } from '../../run/manual-driver.ts';
import { nodeWaitMsMax } from '../../run/step-clock.ts';
import type { TestCluster } from '../test-cluster.ts';

/** Replaces a wait after a fault. A test sees no messages, so it must recognize a protocol event in its own way. */
type Waits = Partial<Record<RoundWait, (targets: readonly NodeId[]) => Promise<unknown>>>;

/** Long enough for the node, rather than the client, to decide the outcome of a write. */
const writeTimeoutMs = 5_000;

export class RoundPlayer {
  readonly #cluster: TestCluster;
  readonly #waits: Waits;
  /** Each write has its own key, so that no later one hides its loss. */
  readonly #keys: string[] = [];
  readonly #named = new Map<string, ActiveFault>();
  readonly #active = new Set<Promise<ActiveFault>>();
  #unpicked: readonly NodeId[] = [];
  #latest: readonly NodeId[] = [];
  #leader: NodeId = '';
  #isolatedLeader: NodeId | undefined;
  /** The latest operations or membership change. */
  #request: Promise<unknown> | undefined;

  constructor(cluster: TestCluster, waits: Waits = {}) {
    this.#cluster = cluster;
    this.#waits = waits;
  }

  async play(round: Round): Promise<void> {
    await this.#write();
    this.#unpicked = this.#cluster.nodes;
    await this.#playSteps(round);
    await Promise.all([...this.#active].map(async (fault) => (await fault).lift()));
  }

  async #playSteps({ steps }: Round): Promise<void> {
    for (const { as = '', fault, next } of steps) {
      if (fault.kind === 'burst') this.#request = this.#send(fault.of, this.#nodesOf(fault.target));
      else if (fault.kind !== 'message') await this.#inject(as, fault);
      // The next call to the cluster reports the same error.
      this.#request?.catch(() => undefined);
      for (const action of next) {
        if ('ms' in action) await this.#wait(action.until, action.ms);
        else if (!(await this.#end(action.ends))) return;
      }
    }
  }

  async #inject(name: string, fault: Fault): Promise<void> {
    const resolved = (target: string): string =>
      target === 'all' ? target : this.#nodesOf(target).join('+');
    const target = resolved(fault.target);
    const others = 'others' in fault && fault.others !== undefined && { others: resolved(fault.others) };
    const injected = this.#cluster.injectFault({ ...fault, target, ...others });
    this.#active.add(injected);
    this.#request = fault.kind === 'membership' ? injected : undefined;
    if (fault.kind === 'membership') return;
    const active = await injected;
    this.#named.set(name, active);
    if (target !== this.#leader) this.#latest = active.nodes;
    else if (fault.kind === 'partition' && fault.shape === 'isolate') this.#isolatedLeader = target;
  }

  #nodesOf(target: string): readonly NodeId[] {
    if (target === 'all') return this.#cluster.nodes;
    if (target === 'leader') return [this.#leader];
    const like = this.#named.get(stepNamed(target) ?? target);
    if (like !== undefined) return like.nodes;
    const count = Number(target.replace('followers:', ''));
    const picked = this.#unpicked.filter((node) => node !== this.#leader).slice(0, count);
    this.#unpicked = this.#unpicked.filter((node) => !picked.includes(node));
    return picked;
  }

  #send(f: 'read' | 'write', nodes: readonly NodeId[]): Promise<unknown> {
    const cluster = this.#cluster;
    return Promise.all(
      nodes.flatMap((node): Promise<unknown>[] =>
        f === 'read'
          ? this.#keys.map((key) => cluster.client(node).read(key))
          : [cluster.client(node, { timeoutMs: writeTimeoutMs }).write(this.#newKey(), node)],
      ),
    );
  }

  async #write(): Promise<void> {
    this.#leader = (await this.#cluster.writeAtLeader(this.#newKey(), { except: this.#isolatedLeader })).node;
  }

  #newKey(): string {
    const key = `x${this.#keys.length + 1}`;
    this.#keys.push(key);
    return key;
  }

  #wait(what: RoundWait | undefined, usualMs: number): Promise<unknown> {
    const cluster = this.#cluster;
    const ms = (usualMs * cluster.electionTimeoutMs) / defaultTimes.electionMs[1];
    if (what === 'write') return this.#write();
    if (what === 'done' && this.#request !== undefined)
      return Promise.race([
        this.#request,
        cluster.sleep(roundTimeoutFactor * Math.max(ms, cluster.electionTimeoutMs)),
      ]);
    return (what && this.#waits[what]?.(this.#latest)) ?? cluster.sleep(ms);
  }

  /** Returns false if a node is slow to restart. Some, such as etcd's, are not ready until they have a leader. */
  async #end(names: readonly string[]): Promise<boolean> {
    const faults = names.flatMap((name) => this.#named.get(name) ?? []);
    const lifted = Promise.all(faults.map(({ lift }) => lift())).then(() => true);
    if (!faults.some(({ fault }) => restartsNodes(fault))) return lifted;
    return (await Promise.race([lifted, this.#cluster.sleep(nodeWaitMsMax)])) === true;
  }
}
