import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { possibleVoters } from '../../formats/history/configurations.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Fault, ProtocolEvent } from '../../formats/plan/plan.ts';
import type { Flow } from '../../network/links.ts';
import { ScenarioNames, type Roles } from '../../scenario/names.ts';
import type { ActionOf } from '../../scenario/actions/action.ts';
import type { RunContext } from '../run-context.ts';

/** The names of a scenario in a run, which also has spare nodes and protocol events. */
export class Names extends ScenarioNames {
  /** The latest protocol event that the round has waited for. */
  event: ProtocolEvent | undefined;
  /** The sender and the receiver of the traffic or the output that the latest wait saw. */
  flow: Flow | undefined;
  readonly #context: RunContext;
  /** The names whose nodes a later line removes. */
  readonly #leaving: readonly string[];

  /** @param id distinguishes the random choices of the run's scenarios */
  constructor(context: RunContext, faults: readonly Fault[], id = '') {
    const { observer, configurations, plan } = context;
    const roles = (): Roles => ({
      leader: observer.leader,
      voters: possibleVoters(configurations.possible),
      learners: configurations.possible.flatMap(({ learners }) => learners),
    });
    super(roles, seededRandom(forkSeed(plan.seed, `names-${id}`)));
    this.#context = context;
    this.#leaving = faults.flatMap((fault) =>
      fault.kind === 'membership' && fault.change !== 'add' ? fault.target.split('+') : [],
    );
  }

  /** The nodes that can join. Those that have never run come first. */
  get spares(): NodeId[] {
    const { plan, cluster, controller } = this.#context;
    const members = this.resolve('all');
    return plan.nodes
      .filter(
        (node) =>
          !members.includes(node) &&
          controller.state(node) !== 'lost' &&
          cluster.memberLimits?.mayJoin(node) !== false,
      )
      .toSorted((a, b) => Math.sign(controller.life(a)) - Math.sign(controller.life(b)));
  }

  protected override nodesOf(name: string): NodeId[] {
    return super.nodesOf(name).filter((node) => this.#context.plan.nodes.includes(node));
  }

  protected override candidates(action: ActionOf<'let'>): readonly NodeId[] {
    switch (action.selector) {
      case 'spare':
        return this.spares;
      case 'sender':
        return [this.event?.node ?? this.flow?.from ?? []].flat();
      case 'receiver':
        return [this.event?.peer ?? this.flow?.to ?? []].flat();
      default:
        return super.candidates(action);
    }
  }

  /** Returns the followers in random order. One that the lab must not remove goes to a name that stays. */
  protected override followersFor(name: string): NodeId[] {
    const needed = this.#leaving.length > 0 ? this.#context.cluster.memberLimits?.needed : undefined;
    const rank = (node: NodeId): number =>
      needed?.has(node) === true ? (this.#leaving.includes(name) ? 1 : -1) : 0;
    return super.followersFor(name).toSorted((a, b) => rank(a) - rank(b));
  }
}
