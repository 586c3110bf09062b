import type { Random } from '@raft-lab/workloads';
import { isNumberedNode, largestMinority } from './node-ids.ts';
import type { ActionOf } from './actions/action.ts';
import type { Nodes } from './line.ts';

/** The nodes of a cluster at one moment. */
export interface Roles {
  readonly leader: string | null;
  readonly voters: readonly string[];
  readonly learners?: readonly string[];
}

/** The nodes that the names of one scenario stand for. */
export class ScenarioNames {
  readonly #roles: () => Roles;
  readonly #random: Random;
  readonly #named = new Map<string, readonly string[]>();

  constructor(roles: () => Roles, random: Random) {
    this.#roles = roles;
    this.#random = random;
  }

  get voters(): readonly string[] {
    return this.#roles().voters;
  }

  /** The nodes that have a name, even if they have not started yet. */
  get named(): string[] {
    return [...this.#named.values()].flat();
  }

  resolve(nodes: Nodes): string[] {
    return [...new Set(nodes.split('+').flatMap((name) => this.nodesOf(name)))];
  }

  /** Returns the reason if there are too few such nodes. A name that is given again prefers new nodes, but may keep its own. */
  bind(action: ActionOf<'let'>): string | undefined {
    const { name, selector, count, except } = action;
    const excepted = except === undefined ? undefined : this.resolve(except);
    const excluded = excepted ?? (count !== undefined || selector === 'spare' ? this.named : []);
    const all = this.candidates(action);
    const own = excepted === undefined ? all.filter((node) => this.#isOnlyNamed(node, name)) : [];
    const candidates = [...new Set([...all.filter((node) => !excluded.includes(node)), ...own])];
    const usual = selector === 'followers' || selector === 'voters' ? candidates.length : 1;
    const wanted = count ?? (selector === 'minority' ? largestMinority(this.voters.length) : usual);
    if (candidates.length < wanted)
      return `it needs ${wanted} such ${wanted === 1 ? 'node' : 'nodes'}, but found ${candidates.length}`;
    this.#named.set(name, candidates.slice(0, wanted));
    return undefined;
  }

  forget(name: string): void {
    this.#named.delete(name);
  }

  protected nodesOf(name: string): readonly string[] {
    const { leader, voters, learners = [] } = this.#roles();
    if (name === 'leader') return leader === null ? [] : [leader];
    if (name === 'followers') return voters.filter((node) => node !== leader);
    if (name === 'all') return [...voters, ...learners];
    return this.#named.get(name) ?? (isNumberedNode(name) ? [name] : []);
  }

  /** Returns the nodes that `let` can choose, the best first. */
  protected candidates({ selector, name }: ActionOf<'let'>): readonly string[] {
    if (selector === 'leader') return this.resolve('leader');
    if (selector === 'followers') return this.followersFor(name);
    if (selector !== 'minority' && selector !== 'voters') return [];
    return [
      ...this.resolve('leader').filter((node) => this.voters.includes(node)),
      ...this.followersFor(name),
    ];
  }

  protected followersFor(_name: string): string[] {
    const followers = this.resolve('followers');
    return this.#random.sample(followers, followers.length);
  }

  #isOnlyNamed(node: string, name: string): boolean {
    return this.#named.entries().every(([other, nodes]) => other === name || !nodes.includes(node));
  }
}
