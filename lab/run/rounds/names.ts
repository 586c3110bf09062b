import { forkSeed, seededRandom, type Random } from '@raft-lab/workloads';
import { possibleVoters } from '../../formats/history/configurations.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { ProtocolEvent, Step } from '../../formats/plan/plan.ts';
import type { ActionOf } from '../../formats/plan/scenario/actions.ts';
import { largestMinority } from '../../scenario/node-ids.ts';
import type { RunContext } from '../run-context.ts';
import { missed, type Miss } from './miss.ts';

/** The nodes that the names of one scenario stand for. */
export class Names {
  /** The latest protocol event that the round has waited for. */
  event: ProtocolEvent | undefined;
  readonly #context: RunContext;
  readonly #random: Random;
  readonly #named = new Map<string, readonly NodeId[]>();
  /** The names whose nodes a later line removes. */
  readonly #leaving: readonly string[];

  constructor(context: RunContext, steps: readonly Step[]) {
    this.#context = context;
    this.#random = seededRandom(forkSeed(context.plan.seed, `names-${steps[0]?.id}`));
    this.#leaving = steps.flatMap(({ fault }) =>
      fault.kind === 'membership' && fault.change !== 'add' ? fault.target.split('+') : [],
    );
  }

  get voters(): readonly NodeId[] {
    return possibleVoters(this.#context.configurations.possible);
  }

  /** The nodes that have a name, even if they have not started yet. */
  get named(): NodeId[] {
    return [...this.#named.values()].flat();
  }

  /** The nodes that can join. Those that have never run come first. */
  get spares(): NodeId[] {
    const { plan, cluster, keeper } = this.#context;
    const members = this.resolve('all');
    return plan.nodes
      .filter(
        (node) =>
          !members.includes(node) &&
          keeper.state(node) !== 'lost' &&
          cluster.memberLimits?.mayJoin(node) !== false,
      )
      .toSorted((a, b) => Math.sign(keeper.life(a)) - Math.sign(keeper.life(b)));
  }

  resolve(target: string): NodeId[] {
    return [...new Set(target.split('+').flatMap((name) => this.#nodesOf(name)))];
  }

  bind({ name, selector, count, except }: ActionOf<'let'>): Miss | undefined {
    const takesNew = count !== undefined || selector === 'spare';
    const excluded = except === undefined ? (takesNew ? this.named : []) : this.resolve(except);
    const candidates = this.#candidates(selector, name).filter((node) => !excluded.includes(node));
    const usual = selector === 'followers' || selector === 'voters' ? candidates.length : 1;
    const wanted = count ?? (selector === 'minority' ? largestMinority(this.voters.length) : usual);
    if (candidates.length < wanted)
      return missed(
        `it needs ${wanted} such ${wanted === 1 ? 'node' : 'nodes'}, but found ${candidates.length}`,
      );
    this.#named.set(name, candidates.slice(0, wanted));
    return undefined;
  }

  #nodesOf(name: string): readonly NodeId[] {
    const { observer, configurations, plan } = this.#context;
    const { leader } = observer;
    if (name === 'leader') return leader === null ? [] : [leader];
    if (name === 'followers') return this.voters.filter((node) => node !== leader);
    if (name === 'all')
      return [...this.voters, ...configurations.possible.flatMap(({ learners }) => learners)];
    return this.#named.get(name) ?? plan.nodes.filter((node) => node === name);
  }

  #candidates(selector: ActionOf<'let'>['selector'], name: string): readonly NodeId[] {
    switch (selector) {
      case 'leader':
        return this.resolve('leader');
      case 'followers':
        return this.#followersFor(name);
      case 'minority':
      case 'voters':
        return [
          ...this.resolve('leader').filter((node) => this.voters.includes(node)),
          ...this.#followersFor(name),
        ];
      case 'spare':
        return this.spares;
      case 'sender':
        return this.event === undefined ? [] : [this.event.node];
      case 'receiver':
        return this.event === undefined ? [] : [this.event.peer];
    }
  }

  /** Returns the followers in random order. One that the lab must not remove goes to a name that stays. */
  #followersFor(name: string): NodeId[] {
    const followers = this.resolve('followers');
    const seed = this.#leaving.length > 0 ? this.#context.cluster.memberLimits?.seed : undefined;
    const rank = (node: NodeId): number => (node === seed ? (this.#leaving.includes(name) ? 1 : -1) : 0);
    return this.#random.sample(followers, followers.length).toSorted((a, b) => rank(a) - rank(b));
  }
}
