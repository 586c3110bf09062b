import { MembershipCoordinator, type CoordinatedCluster } from '../../adapters/membership/coordinator.ts';
import type { HandleOf } from '../../adapters/membership/probes.ts';
import { allowsAnyChange } from '../../adapters/membership/steps.ts';
import { openPeers } from '../../adapters/peers/open-peers.ts';
import {
  NodeStartError,
  type AccessPath,
  type Cluster,
  type ClusterKind,
  type ClusterOptions,
  type CreateCluster,
  type DamageData,
  type NodeExit,
} from '../../cluster/cluster.ts';
import { validExcuse } from '../../cluster/exits.ts';
import { watchDisks } from '../../disks/disk-limit.ts';
import type { NodeDisks } from '../../disks/disk.ts';
import { RecordedDisk } from '../../disks/recorded-disk.ts';
import type { DiskRecording } from '../../disks/recording.ts';
import type { ExitExcuse, NodeId } from '../../formats/history/history.ts';
import type { Guarantees } from '../../formats/history/guarantees.ts';
import type { DiskFailure } from '../../formats/plan/plan.ts';
import type { Links } from '../../network/links.ts';
import { TransparentLinks } from '../../network/transparent/transparent-links.ts';
import { cpuMeter } from '../../os/cpu-meter.ts';
import { loadPerCore, processorWaitMs } from '../../os/proc.ts';
import type { LabError } from '../../support/lab-error.ts';
import { namesIn, runningNodes } from './launch.ts';
import { MonotonicClock } from './monotonic-clock.ts';
import { NodeSupervisor } from './node-supervisor.ts';
import { neededBy, OrderedStart, startsInOrder } from './ordered-start.ts';
import { RecorderControl } from './recorder-control.ts';
import {
  type AddressedEndpoint,
  type Member,
  type MemberParts,
  type SharedByMembers,
  createMember,
} from './member.ts';
import { declaredGuarantees } from '../../adapters/declared-guarantees.ts';

export interface SupervisedClusterOptions
  extends MemberParts, Pick<Cluster, 'proxy' | 'captureSkipped' | 'failure'> {
  readonly kind: ClusterKind;
  /** Creates another cluster of this kind. */
  readonly create: CreateCluster;
  readonly peerBytesSent: Cluster['peerBytesSent'];
  /**
   * Returns the addresses on which a node's fake peers listen. Undefined if the cluster does not support fake
   * peers.
   */
  readonly fakePeersOf?: ((node: NodeId) => ReadonlyMap<NodeId, string>) | undefined;
  readonly remove: (nodes: readonly NodeSupervisor[]) => Promise<void>;
  /**
   * Resources to dispose of after the nodes are removed. The cluster adds its own resources to this stack.
   */
  readonly resources: AsyncDisposableStack;
}

/** A cluster of processes or containers that runs in real time. */
export class SupervisedCluster implements Cluster {
  readonly kind: ClusterKind;
  readonly nodes: readonly NodeId[];
  readonly clock = new MonotonicClock();
  readonly links: Links;
  readonly proxy: Cluster['proxy'];
  readonly captureSkipped: Cluster['captureSkipped'];
  readonly shortages: NonNullable<Cluster['shortages']>;
  readonly token: string;
  readonly steppers: Cluster['steppers'];
  readonly hasAdapter: boolean;
  readonly inMemory: boolean;
  readonly guarantees: Guarantees;
  readonly hasAppend: boolean;
  readonly hasDigests: boolean;
  readonly hasTransparentLinks: boolean;
  readonly promotesLearners: boolean;
  readonly memberLimits: Cluster['memberLimits'];
  readonly takesSnapshots: boolean;
  readonly onSnapshotInstall: Cluster['onSnapshotInstall'];
  readonly printListeners: NonNullable<Cluster['printListeners']> = new Set();
  readonly peerBytesSent: Cluster['peerBytesSent'];
  readonly playPeers: Cluster['playPeers'];
  readonly processorWaitMs = processorWaitMs;
  readonly loadPerCore = loadPerCore;
  readonly measureNodesCpu = (): (() => number) | undefined =>
    cpuMeter((stat) => [...this.#members.values()].some(({ host }) => host.owns?.(stat)));
  readonly #failure = Promise.withResolvers<LabError>();
  readonly failure = this.#failure.promise;
  readonly #members: ReadonlyMap<NodeId, Member>;
  readonly #disks: NodeDisks;
  readonly #control: RecorderControl;
  readonly #exitListeners: ((exit: NodeExit) => void)[] = [];
  readonly #excusedListeners: ((exit: NodeExit, excuse: ExitExcuse) => void)[] = [];
  readonly #emptiedListeners: ((node: NodeId) => void)[] = [];
  readonly #resources: AsyncDisposableStack;
  readonly #installListeners: ((node: NodeId) => void)[] = [];
  readonly #joins: MembershipCoordinator | undefined;
  readonly #voters: readonly NodeId[];
  readonly #orderedStart: OrderedStart | undefined;
  readonly #hasFakePeers: boolean;

  readonly stop = async (node: NodeId): Promise<void> => this.#goingDown(node).stop();
  readonly kill = async (node: NodeId): Promise<void> => this.#goingDown(node).kill();
  readonly quit = async (node: NodeId): Promise<void> => this.#goingDown(node).quit();
  readonly cutPower = async (node: NodeId): Promise<void> => this.#goingDown(node).cutPower();
  readonly stallDisk = async (node: NodeId): Promise<void> => this.#supervisor(node).stallDisk();
  readonly resumeDisk = async (node: NodeId): Promise<void> => this.#supervisor(node).resumeDisk();
  readonly failDisk = async (node: NodeId, how: DiskFailure): Promise<void> =>
    this.#supervisor(node).failDisk(how);
  readonly pause = async (node: NodeId): Promise<void> => this.#supervisor(node).pause();
  readonly resume = async (node: NodeId): Promise<void> => this.#supervisor(node).resume();
  readonly wipe = async (node: NodeId): Promise<void> => {
    await this.#supervisor(node).wipe();
    this.#orderedStart?.onWiped(node);
    // Also forget all membership changes. Otherwise a node that was removed earlier would not be started
    // again.
    if (this.#hasFakePeers) this.#joins?.reset();
  };
  readonly diskBytes = async (node: NodeId): Promise<number | undefined> =>
    this.#supervisor(node).diskBytes();

  constructor(parts: SupervisedClusterOptions) {
    const { kind, options, token, links, remove, resources } = parts;
    const { adapter, voters, alone } = options;
    const names = namesIn(options.nodes, (node) => parts.addressesOf(node).peers);
    const handleOf: HandleOf = (node, timeoutMs) => this.#member(alone ?? node).handle(timeoutMs);
    this.kind = kind;
    this.hasAdapter = adapter !== undefined;
    this.inMemory = adapter?.inMemory === true;
    this.guarantees = declaredGuarantees(adapter);
    this.hasAppend = adapter?.append !== undefined;
    this.hasDigests = adapter?.digest !== undefined;
    this.hasTransparentLinks = links instanceof TransparentLinks;
    this.#hasFakePeers = alone !== undefined;
    this.nodes = options.nodes;
    this.#voters = voters;
    this.token = token;
    this.steppers = parts.steppers;
    this.#disks = parts.disks;
    this.#control = new RecorderControl(options, parts.create);
    this.links = links;
    void parts.failure?.then(this.#failure.resolve);
    this.proxy = parts.proxy;
    this.shortages = parts.shortages;
    this.captureSkipped = parts.captureSkipped;
    this.peerBytesSent = parts.peerBytesSent;
    const { originOf, fakePeersOf } = parts;
    this.playPeers =
      fakePeersOf &&
      (async (node, events) => {
        const peers = fakePeersOf(node);
        const addresses = { peers, name: node, node: new URL(originOf(node, 'peers')).host };
        const fakePeers = await openPeers(adapter?.wire, addresses, events, { voters, names, token });
        // The links to these peers are still closed, because a link normally opens when a real node starts.
        // Open them now that the fake peers are listening.
        await Promise.all([...peers.keys()].map((peer) => links.resume(peer)));
        return fakePeers;
      });
    this.#resources = resources.move();
    this.#resources.defer(() => adapter?.dispose?.(token));
    if (alone === undefined && adapter !== undefined && startsInOrder(adapter))
      this.#orderedStart = this.#resources.use(
        new OrderedStart(adapter, options.readyTimeoutMs + 5 * options.electionMs[1], options.electionMs[1]),
      );
    if (adapter?.members !== undefined && (alone === undefined || allowsAnyChange(adapter.members))) {
      const joins = new MembershipCoordinator(adapter, adapter.members, this.#coordinated(options, handleOf));
      this.#joins = joins;
      if (!allowsAnyChange(adapter.members))
        this.memberLimits = {
          rejoins: joins.rejoin !== 'never',
          needed: neededBy(adapter, voters),
          mayJoin: (node) => joins.mayJoin(node),
        };
    }
    this.takesSnapshots = adapter?.snapshot !== undefined;
    this.onSnapshotInstall =
      adapter?.snapshotInstallLine && ((listener) => void this.#installListeners.push(listener));
    this.promotesLearners = this.#joins !== undefined;
    const shared: SharedByMembers = {
      names,
      joins: this.#joins,
      control: this.#control,
      preparation: { isDone: false },
      resources: this.#resources,
      printListeners: this.printListeners,
      guarantees: this.guarantees,
      installListeners: this.#installListeners,
      handleOf,
      onExit: (exit, claimed) => this.#report(exit, claimed),
      onFailure: this.#failure.resolve,
    };
    this.#members = new Map(runningNodes(options).map((node) => [node, createMember(node, parts, shared)]));
    const supervisors = [...this.#members.values()].map(({ supervisor }) => supervisor);
    // Loop disks are unmounted together with their directory or volume, even if the lab is killed.
    for (const disk of parts.disks.disks.values())
      if (disk instanceof RecordedDisk) this.#resources.defer(() => disk.remove());
    this.#resources.defer(() => remove(supervisors));
    this.#resources.use(watchDisks(supervisors, options.diskBytesMax, options.isPooled));
  }

  async start(node: NodeId, lacksMajority?: () => boolean): Promise<void> {
    const { supervisor, endpoints, settings, handle } = this.#member(node);
    const start = async (): Promise<void> => {
      this.#startable(node);
      await (this.#joins?.start(node, lacksMajority) ?? supervisor.start(lacksMajority));
    };
    const ordered = supervisor.isEmpty && this.#joins?.hasChanged !== true ? this.#orderedStart : undefined;
    if (ordered === undefined || !this.#voters.includes(node)) return start();
    const hasContactedPeers = async (): Promise<boolean> => ((await this.peerBytesSent()).get(node) ?? 0) > 0;
    await ordered.start({
      id: node,
      start,
      settings,
      handle,
      hasContactedPeers,
      endpoint: endpoints.observer,
    });
  }

  async keepRemoved(node: NodeId, isKept: boolean): Promise<void> {
    await this.#joins?.keepRemoved(node, isKept);
  }

  async damage(node: NodeId, damage: DamageData): ReturnType<DamageData> {
    const { supervisor, initialData } = this.#member(node);
    const spared = (await initialData()).map(({ path }) => path);
    return supervisor.damage(damage, spared);
  }

  endpoint(node: NodeId, via: AccessPath): AddressedEndpoint {
    return this.#member(node).endpoints[via];
  }

  get diskFaultsSkipped(): Cluster['diskFaultsSkipped'] {
    this.#control.checkRecords(
      [...this.#disks.disks.values()].filter((disk) => disk instanceof RecordedDisk),
    );
    return this.#disks.diskFaultsSkipped ?? this.#control.skip;
  }

  get recordingSkipped(): Cluster['recordingSkipped'] {
    return this.#control.findings.skip;
  }

  recording(node: NodeId): DiskRecording | undefined {
    const disk = this.#disks.disks.get(node);
    return disk instanceof RecordedDisk && this.#control.skip === undefined ? disk : undefined;
  }

  onExit(listener: (exit: NodeExit) => void): void {
    this.#exitListeners.push(listener);
  }

  onExcusedExit(listener: (exit: NodeExit, excuse: ExitExcuse) => void): void {
    this.#excusedListeners.push(listener);
  }

  onEmptied(listener: (node: NodeId) => void): void {
    this.#emptiedListeners.push(listener);
  }

  output(node: NodeId): Promise<string> {
    return Promise.resolve(this.#member(node).log.tail());
  }

  log(node: NodeId): Promise<string> {
    return this.#member(node).log.whole();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const { supervisor } of this.#members.values()) supervisor.expectExit();
    await this.#resources.disposeAsync();
  }

  #report(exit: NodeExit, claimed: ExitExcuse | undefined): void {
    const excuse = validExcuse(exit, claimed);
    if (excuse !== undefined) {
      for (const listener of this.#excusedListeners) listener(exit, excuse);
      return;
    }
    // A crashed joiner is not started again.
    this.#joins?.onNodeDown(exit.node);
    for (const listener of this.#exitListeners) listener(exit);
  }

  /** Operations on fake peers do nothing. */
  #coordinated({ nodes, voters, electionMs, alone }: ClusterOptions, handleOf: HandleOf): CoordinatedCluster {
    return {
      nodes,
      voters,
      electionMs,
      hasFakePeers: alone !== undefined,
      handleOf,
      settingsOf: (id) => ({ ...this.#member(alone ?? id).settings(), id }),
      start: (node, lacksMajority) => this.#startable(node).start(lacksMajority),
      isNodeFailure: (error) => error instanceof NodeStartError,
      onLaunchError: (node, error) => {
        if (error instanceof NodeStartError && error.exit !== undefined)
          this.#report(error.exit, this.#joins?.excuseOf(node) ?? 'no-member');
      },
      kill: async (node) => this.#members.get(node)?.supervisor.kill(),
      prepare: async (node, disk) => {
        if (disk === 'empty') await this.#startable(node).wipe();
        for (const listener of this.#emptiedListeners) listener(node);
      },
    };
  }

  #supervisor(node: NodeId): NodeSupervisor {
    return this.#member(node).supervisor;
  }

  #startable(node: NodeId): NodeSupervisor {
    if (this.#resources.disposed) throw new Error(`the cluster is disposed of; ${node} cannot be started`);
    return this.#supervisor(node);
  }

  #goingDown(node: NodeId): NodeSupervisor {
    this.#joins?.onNodeDown(node);
    return this.#supervisor(node);
  }

  #member(id: NodeId): Member {
    const member = this.#members.get(id);
    if (member === undefined) throw new Error(`there is no node ${id}; there are ${this.nodes.join(', ')}`);
    return member;
  }
}
