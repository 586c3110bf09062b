/**
 * Probes the node on demand and caches the profiles. If probing fails, it is tried again with lower demands.
 */
import { ViolationError } from '../../check/invariants/violation.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Feature } from '../../formats/history/features.ts';
import { statusSchema } from '../../formats/history/history.ts';
import { usage } from '../../support/lab-error.ts';
import { confirm, loadCouldExplain, type Attempt } from '../../support/overload.ts';
import { parseJson } from '../../support/parse-json.ts';
import { noCommands } from '../harness/commands.ts';
import { lostTo } from '../harness/delivery.ts';
import { Harness, type HarnessOptions } from '../harness/harness.ts';
import { learnProfile, paceMsMin } from '../harness/learn.ts';
import { isNoResponse, Inconclusive } from '../harness/outcome.ts';
import type { NodeProfile, ProfileRequest, Supply } from '../harness/profile.ts';
import { defaultHarnessSettings, type HarnessSettings } from '../harness/settings.ts';
import type { ClusterPool } from './cluster-pool.ts';
import { NodeNotTestable } from './node-not-testable.ts';

export interface ProbedProfile extends NodeProfile {
  /** Set if the node runs but commits nothing. Only test cases marked `withoutWrites` can run then. */
  readonly failure?: NodeNotTestable;
}

/** Makes the node take a snapshot after a few writes. */
export const earlySnapshotEntries = 8;
/** Keeps a node with faulty snapshots from taking one while a whole `Supply` is learned. */
const noSnapshotEntries = 10_000;
/**
 * The fallback for a node that cannot commit many writes in a row. It may still be enough to show the bug.
 */
const smallSupply: Supply = { pairs: 3, requests: 10 };

const emptyProfile: NodeProfile = { features: [], commands: noCommands, paceMs: paceMsMin };
const standardRequest = (wantsSnapshot: boolean): ProfileRequest => ({
  voters: defaultHarnessSettings.voters,
  wantsSnapshot,
});
const keyOf = ({ voters, wantsSnapshot, supply }: ProfileRequest): string =>
  JSON.stringify([voters, wantsSnapshot, supply?.pairs, supply?.requests]);

export class NodeProfiles {
  readonly #clusters: ClusterPool;
  readonly #options: Pick<HarnessOptions, 'stalls' | 'signal'>;
  readonly #byRequest = new Map<string, Promise<ProbedProfile>>();
  readonly #byCluster = new WeakMap<Cluster, Promise<NodeProfile | NodeNotTestable>>();

  constructor(clusters: ClusterPool, options: Pick<HarnessOptions, 'stalls' | 'signal'>) {
    this.#clusters = clusters;
    this.#options = options;
  }

  /** @throws NodeNotTestable if not even the fallbacks can be learned */
  get(request: ProfileRequest): Promise<ProbedProfile> {
    const profile = this.#byRequest.get(keyOf(request)) ?? this.#probeWithFallbacks(request);
    this.#byRequest.set(keyOf(request), profile);
    return profile;
  }

  /** Returns the profile for handwritten test cases. A cached profile with a snapshot serves all of them. */
  standard(wantsSnapshot: boolean): Promise<ProbedProfile> {
    return this.#byRequest.get(keyOf(standardRequest(true))) ?? this.get(standardRequest(wantsSnapshot));
  }

  /**
   * Returns a profile whose snapshot was taken in this very cluster, or undefined if probing fails. The
   * snapshot of a service with its own entries may contain member IDs that are valid in one cluster only.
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
    // A node with faulty snapshots can still run every test case that needs no snapshot.
    if (!isComplete && request.wantsSnapshot) return this.get({ ...request, wantsSnapshot: false });
    if (!(profile instanceof NodeNotTestable)) return portable(profile, request);
    if (request.supply === undefined) {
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
    const { result } = await confirm(() => {
      // The pool is disposed after an abort, so a cluster opened now would never be closed.
      this.#options.signal?.throwIfAborted();
      return this.#clusters.use(settings, (cluster) => this.#probeOnce(cluster, settings, request));
    });
    return result;
  }

  async #probeOnce(
    cluster: Cluster,
    settings: HarnessSettings,
    request: ProfileRequest,
  ): Promise<Attempt<NodeProfile | NodeNotTestable>> {
    await using harness = new Harness({ ...this.#options, cluster, settings, profile: emptyProfile });
    // Invariants are left to the test cases. They need the node's initial entries, which are not known yet.
    harness.judge.isLearning = true;
    // n5 must fall behind from the start, and the node may become leader as soon as it runs.
    harness.peers.deliveryFilter = lostTo('n5');
    try {
      await harness.start();
      harness.features = await readFeatures(harness);
      return { result: await learnProfile(harness, request), timingFailures: [] };
    } catch (error) {
      const cause = harness.judge.causeOf(error);
      if (!(cause instanceof Inconclusive || cause instanceof ViolationError || isNoResponse(cause)))
        throw cause;
      const features = isNoResponse(cause) ? undefined : harness.features;
      const failure = { kind: 'no-progress', load: harness.time.load() } as const;
      const result = new NodeNotTestable(
        cause,
        harness.judge.transcript.lines,
        loadCouldExplain(failure),
        features,
      );
      return { result, timingFailures: [failure] };
    }
  }
}

async function readFeatures({ client }: Harness): Promise<readonly Feature[]> {
  const { body } = await client.operate('GET', '/status');
  const status = statusSchema.pick({ features: true }).safeParse(parseJson(body)).data;
  const features = (status?.features ?? []) as readonly Feature[];
  if (features.includes('rpc')) return features;
  throw usage(
    'the node cannot be tested with fake peers: its /status does not list the feature "rpc" (the peer protocol of docs/rpc.md). Test it in a cluster with "raft-lab test"',
  );
}

/** Removes what a service with its own entries cannot reuse in another cluster. */
function portable(profile: NodeProfile, { supply }: ProfileRequest): NodeProfile {
  if (!profile.commands.hasOwnEntries) return profile;
  // Steps cannot use its snapshots, and its entries can express only some of their membership changes.
  const unusable: readonly Feature[] = supply === undefined ? [] : ['snapshot', 'membership'];
  const features = profile.features.filter((feature) => !unusable.includes(feature));
  return { ...profile, features, commands: { ...profile.commands, snapshot: undefined } };
}
