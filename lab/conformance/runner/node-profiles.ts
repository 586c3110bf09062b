/**
 * Probes the node to learn its profile, and caches the result. A profile holds the node's features, the log
 * entries that the node creates for client writes, and optionally a snapshot. A failed probe is repeated
 * without the snapshot or with fewer writes.
 */
import { ViolationError } from '../../check/invariants/violation.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import { isUnmapped } from '../../adapters/protocols/peer-protocol.ts';
import { UnsupportedDesign } from '../../cluster/unsupported-design.ts';
import type { Feature } from '../../formats/plan/features.ts';
import { statusSchema } from '../../formats/history/history.ts';
import { messageOf } from '../../support/lab-error.ts';
import { confirm, loadCouldExplain, type Attempt } from '../../support/overload.ts';
import { parseJson } from '../../support/parse-json.ts';
import { noCommands } from '../harness/commands.ts';
import { lostTo } from '../harness/delivery.ts';
import { Harness, type HarnessOptions } from '../harness/harness.ts';
import { learnProfile, paceMsMin } from '../harness/learn.ts';
import { isNoResponse, Inconclusive } from '../harness/outcome.ts';
import type { NodeProfile, ProfileRequest, Supply } from '../harness/profile.ts';
import { defaultHarnessSettings, type HarnessSettings } from '../harness/settings.ts';
import type { CaseClusterPool } from './cluster-pool.ts';
import { NodeNotTestable, NoPeerProtocol } from './node-not-testable.ts';

export interface ProbedProfile extends NodeProfile {
  /**
   * Set if the node runs but commits nothing. Such a node can run only the test cases marked `withoutWrites`.
   */
  readonly failure?: NodeNotTestable;
  /** Set if `features` omits `snapshot` only because the node's snapshot messages cannot be mapped. */
  readonly unmappedSnapshot?: Error;
  /** Set if the lab's bridge cannot run the node at all. */
  readonly unsupported?: UnsupportedDesign;
}

/** A snapshot threshold so low that the node takes a snapshot after a few writes. */
export const earlySnapshotEntries = 8;
/**
 * A snapshot threshold that probing never reaches, so that a snapshot bug cannot disrupt a long series of
 * writes.
 */
export const noSnapshotEntries = 10_000;
/**
 * The lab probes the node by sending it many writes. If the node fails during that probe, the lab tries again
 * with these smaller numbers. A few writes may still be enough for a scenario to trigger the bug.
 */
const smallSupply: Supply = { pairs: 3, requests: 10 };

export const emptyProfile: NodeProfile = { features: [], commands: noCommands, paceMs: paceMsMin };

/** A node that may not implement yet what a test case waits for. Its log starts empty. */
export interface UnfinishedNode {
  readonly features: readonly Feature[];
}

/** Serves test cases without writes. The probe would wait in vain for a node that cannot commit writes yet. */
export function unprobedProfile({ features }: UnfinishedNode): NodeProfile {
  return { ...emptyProfile, features };
}

const standardRequest = (wantsSnapshot: boolean): ProfileRequest => ({
  voters: defaultHarnessSettings.voters,
  wantsSnapshot,
});
const keyOf = ({ voters, wantsSnapshot, supply }: ProfileRequest): string =>
  JSON.stringify([voters, wantsSnapshot, supply?.pairs, supply?.requests]);

export class NodeProfiles {
  readonly #clusters: CaseClusterPool;
  readonly #options: Pick<HarnessOptions, 'stalls' | 'signal'>;
  readonly #isUnfinished: boolean;
  readonly #byRequest = new Map<string, Promise<ProbedProfile>>();
  readonly #byCluster = new WeakMap<Cluster, Promise<NodeProfile | NodeNotTestable>>();

  constructor(
    clusters: CaseClusterPool,
    options: Pick<HarnessOptions, 'stalls' | 'signal'>,
    isUnfinished = false,
  ) {
    this.#isUnfinished = isUnfinished;
    this.#clusters = clusters;
    this.#options = options;
  }

  /**
   * @throws NodeNotTestable if the node cannot be probed, not even without a snapshot or with fewer writes
   */
  get(request: ProfileRequest): Promise<ProbedProfile> {
    const profile = this.#byRequest.get(keyOf(request)) ?? this.#probeWithFallbacks(request);
    this.#byRequest.set(keyOf(request), profile);
    return profile;
  }

  /**
   * Returns the node profile that handwritten test cases use. If the cache already has a profile with a
   * snapshot, returns that profile even if `wantsSnapshot` is false.
   */
  standard(wantsSnapshot: boolean): Promise<ProbedProfile> {
    return this.#byRequest.get(keyOf(standardRequest(true))) ?? this.get(standardRequest(wantsSnapshot));
  }

  /** Uses the standard profile of another runner for the same implementation, instead of probing again. */
  adoptStandard(profile: ProbedProfile): void {
    this.#byRequest.set(keyOf(standardRequest(true)), Promise.resolve(profile));
  }

  /**
   * Probes the node in `cluster`, and returns a profile with a snapshot taken there. Returns undefined if
   * probing fails. This is needed for nodes that append log entries of their own at startup. Their snapshots
   * may contain member IDs that are valid in only one cluster.
   */
  async inCluster(cluster: Cluster, settings: HarnessSettings): Promise<NodeProfile | undefined> {
    const probing =
      this.#byCluster.get(cluster) ??
      confirm(() => this.#probeOnce(cluster, settings, standardRequest(true))).then(({ result }) => result);
    this.#byCluster.set(cluster, probing);
    const profile = await probing;
    return profile instanceof NodeNotTestable ? undefined : profile;
  }

  async #probeWithFallbacks(request: ProfileRequest): Promise<ProbedProfile> {
    const profile = await this.#probe(request);
    const isComplete = !(profile instanceof NodeNotTestable) && profile.commands.obstacle === undefined;
    if (profile instanceof NodeNotTestable && isUnmapped(profile.cause) && request.wantsSnapshot) {
      const rest = await this.get({ ...request, wantsSnapshot: false });
      const features = rest.features.filter((feature) => feature !== 'snapshot');
      return { ...rest, features, unmappedSnapshot: profile.cause };
    }
    // A node with faulty snapshots can still run every test case that needs no snapshot.
    if (!isComplete && request.wantsSnapshot) {
      const rest = await this.get({ ...request, wantsSnapshot: false });
      if (profile instanceof NodeNotTestable) return explainNoSnapshot(rest, profile.cause, profile.exit);
      const { snapshot, writes, obstacle } = profile.commands;
      // If the other probe got no further, snapshots were not the obstacle.
      if (snapshot === undefined || rest.commands.writes.length > writes.length)
        return explainNoSnapshot(rest, obstacle);
    }
    if (!(profile instanceof NodeNotTestable)) return portable(profile, request);
    if (request.supply === undefined) {
      if (profile.cause instanceof UnsupportedDesign) return { ...emptyProfile, unsupported: profile.cause };
      if (profile.features === undefined) throw profile;
      return { ...emptyProfile, features: profile.features, failure: profile };
    }
    const partial = await this.#probe({ ...request, supply: smallSupply });
    if (partial instanceof NodeNotTestable) throw partial;
    const obstacle = new Inconclusive(
      'n1 commits enough writes in a row to supply the fake leaders',
      profile.why,
    );
    return portable({ ...partial, commands: { ...partial.commands, obstacle } }, request);
  }

  async #probe(request: ProfileRequest): Promise<NodeProfile | NodeNotTestable> {
    const withoutSnapshot =
      request.supply === undefined ? defaultHarnessSettings.snapshotEntries : noSnapshotEntries;
    const snapshotEntries = request.wantsSnapshot ? earlySnapshotEntries : withoutSnapshot;
    const settings = { ...defaultHarnessSettings, voters: request.voters, snapshotEntries };
    const { result } = await confirm(() =>
      this.#clusters.use(settings, (cluster) => this.#probeOnce(cluster, settings, request)),
    );
    return result;
  }

  async #probeOnce(
    cluster: Cluster,
    settings: HarnessSettings,
    request: ProfileRequest,
  ): Promise<Attempt<NodeProfile | NodeNotTestable>> {
    await using harness = new Harness({ ...this.#options, cluster, settings, profile: emptyProfile });
    // Do not check invariants while probing. The checks need to know the initial entries of the node's log,
    // and the probe has yet to discover those entries.
    harness.judge.isLearning = true;
    // Drop all messages to n5, so that the node will have to send n5 a snapshot. Set the filter before
    // starting the node, since the node may become leader at once.
    harness.peers.deliveryFilter = lostTo('n5');
    try {
      await harness.start();
      harness.features = await readFeatures(harness);
      return { result: await learnProfile(harness, request), timingFailures: [] };
    } catch (error) {
      const cause = harness.judge.causeOf(error);
      if (isUnmapped(cause)) return { result: new NodeNotTestable(cause, []), timingFailures: [] };
      if (!(cause instanceof Inconclusive || cause instanceof ViolationError || isNoResponse(cause)))
        throw cause;
      const features = isNoResponse(cause) ? undefined : harness.features;
      const failure = { kind: 'no-progress', load: harness.time.load() } as const;
      harness.judge.showFirstEvent(cause);
      harness.judge.markProof(cause);
      const result = new NodeNotTestable(
        cause,
        harness.judge.transcript.lines,
        loadCouldExplain(failure),
        features,
        await harness.output(),
      );
      const isFinal = this.#isUnfinished && cause instanceof Inconclusive && cause.timeout !== undefined;
      return { result, timingFailures: isFinal ? [] : [failure] };
    }
  }
}

function explainNoSnapshot(profile: ProbedProfile, cause: unknown, snapshotExit?: string): ProbedProfile {
  return { ...profile, commands: { ...profile.commands, whyNoSnapshot: messageOf(cause), snapshotExit } };
}

async function readFeatures({ client }: Harness): Promise<readonly Feature[]> {
  const { body } = await client.operate('GET', '/status');
  const status = statusSchema.pick({ features: true }).safeParse(parseJson(body)).data;
  const features = (status?.features ?? []) as readonly Feature[];
  if (features.includes('rpc')) return features;
  throw new NoPeerProtocol(
    'usage',
    'the node cannot be tested with fake peers: its /status does not list the feature "rpc" (the peer protocol of docs/reference/rpc.md). Test it in a cluster with "raft-lab test"',
  );
}

/**
 * Returns a profile that can be reused in other clusters. Most profiles are returned unchanged. If the node
 * appends log entries of its own at startup, its snapshot is valid in only one cluster, and is removed.
 */
function portable(profile: NodeProfile, { supply }: ProfileRequest): NodeProfile {
  if (!profile.commands.hasOwnEntries) return profile;
  // Disable the scenario steps that need snapshots or membership changes. The node's snapshots are valid in
  // only one cluster, and some of its membership changes cannot be expressed as log entries.
  const unusable: readonly Feature[] = supply === undefined ? [] : ['snapshot', 'membership'];
  const features = profile.features.filter((feature) => !unusable.includes(feature));
  return { ...profile, features, commands: { ...profile.commands, snapshot: undefined } };
}
