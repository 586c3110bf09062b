/**
 * What a process cluster needs besides its nodes. The clusters of one program share it if they are pooled, or confined: a
 * submission has dozens of short clusters, whose networks are expensive to create. Any other cluster has its own.
 */
import { clearInterval, clearTimeout, setInterval, setTimeout } from 'node:timers';
import type { ClusterOptions } from '../../cluster/cluster.ts';
import { ProxyProcess } from '../../network/proxy/proxy-process.ts';
import { requireThreads } from '../../os/limits/shortage-watch.ts';
import type { SandboxUser } from '../../os/sandbox-user.ts';
import type { Sandbox } from '../../os/sandbox/sandbox.ts';
import { spawnDirectly, type Spawn } from '../../os/spawner/spawn.ts';
import { SpawnerProcess } from '../../os/spawner/spawner-process.ts';
import { Dialler } from './namespaces/dialler/dialler.ts';
import { NamespaceRouter } from './namespaces/namespace-router.ts';
import type { Namespace } from './namespaces/namespace.ts';
import { requireOwnHosts } from './spawn-command.ts';

/** The proxy has one thread, and the router has addresses for 254 subnets. */
const clustersMax = 64;
/** How long a pool's infrastructure waits for its next cluster. It does not keep the lab alive meanwhile. */
const idleMs = 10_000;

/** A process of Node.js that cannot create its threads hangs. Each has seven, and a pool starts five instead of two. */
const helperThreads = { alone: 16, pooled: 40 };

/** The infrastructures that further clusters may join. */
const joinable = new Set<Infrastructure>();

export class Infrastructure {
  /** Starts the nodes and their tools. */
  readonly spawn: Spawn = spawnDirectly;
  /** Whether the nodes must have networks of their own. */
  readonly isConfined: boolean;
  /** Starts what may outlast a cluster. */
  readonly #spawnLasting: Spawn = spawnDirectly;
  /** Equal for clusters that may share. Undefined if the cluster shares nothing. */
  readonly #poolKey: string | undefined;
  readonly #user: SandboxUser | undefined;
  readonly #resources = new AsyncDisposableStack();
  /** By the namespace in which the proxy runs, which is undefined for assigned links. */
  readonly #proxies = new Map<Namespace | undefined, Promise<ProxyProcess>>();
  #router: Promise<NamespaceRouter> | undefined;
  #dialler: Dialler | undefined;
  #hostsCheck: Promise<void> | undefined;
  #clusters = 0;
  #idleTimer: NodeJS.Timeout | undefined;

  private constructor(poolKey: string | undefined, isPooled: boolean, sandbox: Sandbox | undefined) {
    requireThreads(helperThreads[poolKey === undefined ? 'alone' : 'pooled'], "starting the lab's helpers");
    this.#poolKey = poolKey;
    this.#user = sandbox?.user;
    this.isConfined = sandbox?.isConfined === true;
    if (poolKey === undefined) return;
    const spawner = this.#resources.use(new SpawnerProcess());
    this.#spawnLasting = spawner.spawn;
    // The spawner lowers the priority of its children.
    if (isPooled) this.spawn = spawner.spawn;
    joinable.add(this);
    void spawner.ended.then(() => joinable.delete(this));
  }

  /** @param resources the cluster's. Disposing of them ends its use of the infrastructure. */
  static join(
    options: ClusterOptions,
    sandbox: Sandbox | undefined,
    resources: AsyncDisposableStack,
  ): Infrastructure {
    const { isPooled = false, source, adapter } = options;
    const isShared = isPooled || sandbox?.isConfined === true;
    const key = isShared
      ? JSON.stringify([source, sandbox, isPooled, adapter?.localhost === true])
      : undefined;
    const joined =
      [...joinable].find((each) => each.#poolKey === key && each.#clusters < clustersMax) ??
      new Infrastructure(key, isPooled, sandbox);
    joined.#clusters++;
    clearTimeout(joined.#idleTimer);
    // The shared processes do not keep the lab alive, so this timer does while a cluster waits for them.
    if (isShared)
      resources.adopt(
        setInterval(() => undefined, idleMs),
        clearInterval,
      );
    resources.defer(() => joined.#leave());
    return joined;
  }

  requireOwnHosts(): Promise<void> {
    return (this.#hostsCheck ??= requireOwnHosts(this.spawn));
  }

  router({ adapter }: ClusterOptions): Promise<NamespaceRouter> {
    const owner = { user: this.#user, spawn: this.#spawnLasting };
    const usesLocalhost = this.isConfined || adapter?.localhost === true;
    return (this.#router ??= NamespaceRouter.create(owner, usesLocalhost).then((router) =>
      this.#resources.use(router),
    ));
  }

  /** Returns undefined for a single cluster, whose requests would not repay another process. */
  dialler(router: Namespace): Dialler | undefined {
    return this.#poolKey === undefined
      ? undefined
      : (this.#dialler ??= this.#resources.use(new Dialler(router)));
  }

  /** @param address where the API listens, if the proxy is the cluster's own */
  proxy({ runId }: ClusterOptions, address: string, router?: Namespace): Promise<ProxyProcess> {
    const start = (): Promise<ProxyProcess> =>
      this.#poolKey === undefined
        ? ProxyProcess.start(address, { RAFT_LAB_RUN: runId }, router?.entry())
        : ProxyProcess.startShared(router?.entry());
    let proxy = this.#proxies.get(router);
    if (proxy === undefined) {
      proxy = start().then((started) => this.#resources.use(started));
      this.#proxies.set(router, proxy);
      const retire = (): boolean => joinable.delete(this);
      proxy.then(({ ended }) => ended).then(retire, retire);
    }
    return proxy;
  }

  async #leave(): Promise<void> {
    if (--this.#clusters > 0) return;
    if (!joinable.has(this)) return this.#resources.disposeAsync();
    this.#idleTimer = setTimeout(() => {
      joinable.delete(this);
      void this.#resources.disposeAsync();
    }, idleMs).unref();
  }
}
