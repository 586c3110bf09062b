/**
 * Derives which configurations may be active from the lab's membership requests and their responses. After a
 * change of unknown outcome, and during joint consensus, both the old and the requested configuration count
 * as possible. So a group of nodes that is a majority of every possible configuration is certainly a quorum.
 */
import type { ChangeEvent, HistoryEvent, Membership, NodeId, Status, ClientEvent } from './history.ts';
import { hasWritten, isClientEvent } from './operations.ts';
import type { Guarantees } from './guarantees.ts';

export type CommitRule = Pick<Guarantees, 'commitsOnMajority'>;

/** A membership request that may have taken effect, or may still do so. */
interface PendingChange {
  readonly to: Membership;
  readonly onTopOf: number;
  /** Whether the change adds or removes at most one voter. */
  readonly isSingle: boolean;
  readonly state: 'open' | 'unknown';
}

/** Tracks the possible configurations. It must be fed every event of the history, in order. */
export class Configurations {
  #base: Membership;
  /** The index of the latest configuration that is known to have been replaced. */
  #replacedIndex = -1;
  readonly #pending = new Map<number, PendingChange>();
  #possible: readonly Membership[];
  #inUse: readonly Membership[];
  /** The configurations that were possible before the latest changes, until a later write succeeds. */
  #outdated: readonly Membership[] = [];
  /** The processes that have invoked an operation since the latest change. */
  readonly #invokedSince = new Set<number>();

  /** @param voters the voters of the initial configuration */
  constructor(voters: readonly NodeId[]) {
    this.#base = sorted({ voters: [...voters], learners: [] });
    this.#possible = this.#inUse = [this.#base];
  }

  /** The distinct configurations that may be active. The last confirmed one comes first. */
  get possible(): readonly Membership[] {
    return this.#possible;
  }

  /**
   * The configurations by which a node may count its votes. It may keep a replaced one until it learns that the change
   * is committed, which a later write tells a majority.
   */
  get inUse(): readonly Membership[] {
    return this.#inUse;
  }

  /** The active configuration, if only one is possible. */
  get certain(): Membership | undefined {
    return this.#possible.length === 1 ? this.#possible[0] : undefined;
  }

  /**
   * Returns whether a request only repeats a configuration that has been replaced. A deposed leader accepts that
   * without a quorum, so its response proves nothing.
   */
  repeatsReplaced({ from, to, onTopOf }: Pick<ChangeEvent['value'], 'from' | 'to' | 'onTopOf'>): boolean {
    return onTopOf <= this.#replacedIndex && isSameMembership(from, to) && !isSameMembership(to, this.#base);
  }

  /** Processes the next event. Returns whether the set of possible configurations changed. */
  take(event: HistoryEvent): boolean {
    if (this.#outdated.length > 0 && isClientEvent(event)) this.#takeOperation(event);
    if (event.f === 'change-membership') this.#takeRequest(event);
    else if (event.f === 'status') {
      if (this.#pending.size === 0 || !this.#isSettledBy(event.value.status)) return false;
    } else return false;
    const before = this.#possible;
    this.#possible = this.#all();
    this.#inUse = [...this.#possible, ...this.#outdated];
    return before.map(nameOf).join(' ') !== this.#possible.map(nameOf).join(' ');
  }

  #takeOperation(event: ClientEvent): void {
    if (event.type === 'invoke') this.#invokedSince.add(event.process);
    else if (this.#invokedSince.delete(event.process) && hasWritten(event))
      [this.#outdated, this.#inUse] = [[], this.#possible];
  }

  #takeRequest({ type, value }: ChangeEvent): void {
    const { request, from, to, onTopOf, answer } = value;
    const isSingle = votersChanged(from, to) <= 1;
    switch (type) {
      case 'invoke':
        this.#pending.set(request, { to: sorted(to), onTopOf, isSingle, state: 'open' });
        return;
      case 'fail':
        this.#pending.delete(request);
        return;
      case 'info':
        this.#pending.set(request, { to: sorted(to), onTopOf, isSingle, state: 'unknown' });
        return;
      case 'ok':
        this.#pending.delete(request);
        if (this.repeatsReplaced(value)) return;
        if (!isSameMembership(from, to)) this.#replacedIndex = onTopOf;
        this.#settle(sorted(answer ?? to));
    }
  }

  /**
   * Uses a node's status to learn the outcome of a membership change whose outcome was unknown. Returns true
   * if the status reports the requested configuration as committed. This works only for a change of one
   * voter, because a status does not show whether the cluster has left a joint configuration.
   */
  #isSettledBy({ voters, learners, configIndex, commitIndex }: Status): boolean {
    if (voters === undefined || configIndex === undefined || commitIndex === undefined) return false;
    if (commitIndex < configIndex) return false;
    const reportedName = nameOf(sorted({ voters, learners: learners ?? [] }));
    for (const { to, onTopOf, isSingle, state } of this.#pending.values()) {
      if (state !== 'unknown' || !isSingle || configIndex <= onTopOf || nameOf(to) !== reportedName) continue;
      this.#replacedIndex = onTopOf;
      this.#settle(to);
      return true;
    }
    return false;
  }

  /**
   * Records that `configuration` is known to be active, and drops the requests with an unknown outcome. A
   * request is valid only for the configuration that it was based on, so those requests can no longer take
   * effect.
   */
  #settle(configuration: Membership): void {
    this.#outdated = this.#inUse;
    this.#invokedSince.clear();
    this.#base = configuration;
    for (const [request, { state }] of this.#pending) if (state === 'unknown') this.#pending.delete(request);
  }

  #all(): Membership[] {
    const all = [this.#base, ...[...this.#pending.values()].map(({ to }) => to)];
    return [...new Map(all.map((configuration) => [nameOf(configuration), configuration])).values()];
  }
}

/** Returns the nodes that vote in at least one possible configuration. */
export function possibleVoters(possible: readonly Membership[]): readonly NodeId[] {
  const all = new Set<NodeId>();
  for (const { voters } of possible) for (const voter of voters) all.add(voter);
  return [...all].sort();
}

/** Returns the nodes that vote in every possible configuration. */
export function certainVoters(possible: readonly Membership[]): readonly NodeId[] {
  return possibleVoters(possible).filter((node) => possible.every(({ voters }) => voters.includes(node)));
}

/** Returns the nodes that are voters or learners in every possible configuration. */
export function certainMembers(possible: readonly Membership[]): readonly NodeId[] {
  return certainVoters(
    possible.map(({ voters, learners }) => ({ voters: [...voters, ...learners], learners: [] })),
  );
}

/** Returns whether the nodes that satisfy `has` form a majority of every possible configuration. */
export function isQuorum(possible: readonly Membership[], has: (node: NodeId) => boolean): boolean {
  return possible.every(({ voters }) => voters.filter(has).length * 2 > voters.length);
}

/**
 * Returns whether `count` of `voters` may commit an entry. With flexible quorums exactly half may, because every
 * majority that elects a leader includes one of them (Howard et al., "Flexible Paxos", 2016).
 */
export function isCommitQuorum(count: number, voters: number, { commitsOnMajority }: CommitRule): boolean {
  return count * 2 > voters || (!commitsOnMajority && count > 0 && count * 2 === voters);
}

/**
 * Returns whether the nodes must be able to serve. Unless non-members run, a node that may not be a voter does not
 * count, because it may have exited, or not have started yet.
 */
export function mustServe(
  possible: readonly Membership[],
  nodes: readonly NodeId[],
  { runsAsNonMember }: Guarantees,
): boolean {
  const counted = runsAsNonMember ? nodes : certainVoters(possible).filter((node) => nodes.includes(node));
  return isQuorum(possible, (node) => counted.includes(node));
}

/** Returns the number of nodes that vote in exactly one of the two configurations. */
export function votersChanged(one: Membership, other: Membership): number {
  const countMissing = (some: readonly NodeId[], others: readonly NodeId[]): number =>
    some.filter((node) => !others.includes(node)).length;
  return countMissing(one.voters, other.voters) + countMissing(other.voters, one.voters);
}

export function isSameMembership(one: Membership, other: Membership): boolean {
  return nameOf(sorted(one)) === nameOf(sorted(other));
}

function sorted({ voters, learners }: Membership): Membership {
  return { voters: voters.toSorted(), learners: learners.toSorted() };
}

function nameOf({ voters, learners }: Membership): string {
  return `${voters.join('+')}/${learners.join('+')}`;
}

/** Whether a quorum without the nodes in `cut` needs a damaged node, which is not required to serve. */
export function needsDamaged(
  possible: readonly Membership[],
  damaged: ReadonlySet<NodeId>,
  cut: readonly NodeId[],
): boolean {
  return damaged.size > 0 && !isQuorum(possible, (node) => !damaged.has(node) && !cut.includes(node));
}
