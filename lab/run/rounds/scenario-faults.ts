import type { NodeId } from '../../formats/history/history.ts';
import { affectsProcesses, type Fault } from '../../formats/plan/plan.ts';
import type { PlayableScenario } from '../../formats/plan/scenario/plan-scenarios.ts';
import { endingOf, isDivisible, partsOf, type Ending } from '../../scenario/effects.ts';
import { dependsOnLeader, type ActionOf } from '../../scenario/actions/action.ts';
import type { Nodes } from '../../scenario/line.ts';
import { aimByName } from './aim.ts';
import { missed, noNodes, type Miss } from './miss.ts';
import type { Names } from './names.ts';
import type { RoundTools } from './waits.ts';

export interface ScenarioAttempt {
  readonly scenario: PlayableScenario;
  /** How many writes a node must miss to need a snapshot. */
  readonly writesBehind: number;
  /** Keeps the faults' ids unique if the scenario is repeated. */
  readonly idSuffix: string;
}

/** A fault that no line has ended yet. If it had no effect, its own line has said so, and ending it succeeds. */
interface OpenFault {
  readonly id: string;
  readonly ending: Ending;
  readonly label: string | undefined;
  /** The fault's target, as written and as resolved. */
  readonly words: readonly string[];
  readonly nodes: readonly NodeId[];
}

/** Performs the lines of one scenario that begin or end a fault. */
export class ScenarioFaults {
  readonly #tools: RoundTools;
  readonly #names: Names;
  readonly #attempt: ScenarioAttempt;
  readonly #open = new Set<OpenFault>();
  #begun = 0;

  constructor(tools: RoundTools, names: Names, attempt: ScenarioAttempt) {
    this.#tools = tools;
    this.#names = names;
    this.#attempt = attempt;
  }

  /** Misses unless the fault affects some node. A request is only sent. */
  async inject({ fault, label }: Pick<ActionOf<'inject'>, 'fault' | 'label'>): Promise<Miss | undefined> {
    // The history ends a fault for all its nodes at once, so nodes that return one by one each get their own.
    const isPerNode = this.#attempt.scenario.endsFaultsPartly && isDivisible(fault);
    const parts = partsOf(fault).map((target) => ({ target, nodes: this.#nodesOf({ ...fault, target }) }));
    const misses: (Miss | undefined)[] = [];
    for (const { target, nodes } of parts) {
      const able = nodes.filter((node) => this.#canSuffer(fault, node));
      const groups = isPerNode && able.length > 1 ? able.map((node) => [node]) : [able];
      misses.push(
        ...(await Promise.all(groups.map((group) => this.#begin({ ...fault, target }, group, label)))),
      );
      if (able.length === 0 && nodes.length > 0) misses.push(missed(`${nodes.join(', ')} is not running`));
    }
    if (parts.every(({ nodes }) => nodes.length === 0)) return noNodes(fault.target);
    return misses.find((miss) => miss?.kind === 'missed') ?? misses.find((miss) => miss !== undefined);
  }

  endLabelled(labels: readonly string[] | undefined): Promise<Miss | undefined> {
    return this.#end([...this.#open].filter(({ label = '' }) => labels?.includes(label) ?? true));
  }

  async endOn({ kind, nodes }: ActionOf<Exclude<Ending, 'end'>>): Promise<Miss | undefined> {
    const { controller } = this.#tools.context;
    const { faults, unaffected } = this.#select(kind, nodes);
    if (kind === 'restart' && nodes !== undefined) return this.#restart(nodes, faults, unaffected);
    const affected = faults.flatMap((fault) => fault.nodes);
    const isLate =
      kind === 'resume' && affected.length > 0 && !affected.some((node) => controller.isThere(node));
    const miss = await this.#end(faults);
    const left = this.#named(kind, undefined).find((fault) =>
      fault.nodes.some((node) => unaffected.includes(node)),
    );
    if (left !== undefined) return missed(`the fault of "${left.words.join(' ')}" ends only as a whole`);
    return isLate ? missed(`${affected.join(', ')} is not running`) : miss;
  }

  /** Returns the words that no active fault has as its target, and that must therefore be resolved now. */
  unmatched(ending: Ending, nodes: Nodes): string[] {
    const matched = this.#named(ending, nodes).flatMap(({ words }) => words);
    return nodes.split('+').filter((word) => !matched.includes(word));
  }

  /** In `restart leader` after `kill leader`, the word means the killed node, whichever leads now. */
  #named(ending: Ending, nodes: Nodes | undefined): OpenFault[] {
    const given = nodes?.split('+');
    return [...this.#open].filter(
      (fault) => fault.ending === ending && fault.words.every((word) => given?.includes(word) ?? true),
    );
  }

  /** Returns the faults that a line ends, and those of its nodes that have none. */
  #select(ending: Ending, given: Nodes | undefined): { faults: OpenFault[]; unaffected: NodeId[] } {
    const named = this.#named(ending, given);
    if (given === undefined) return { faults: named, unaffected: [] };
    const nodes = this.#names.resolve(this.unmatched(ending, given).join('+'));
    const faults = this.#named(ending, undefined).filter(
      (fault) =>
        named.includes(fault) ||
        (fault.nodes.length > 0 && fault.nodes.every((node) => nodes.includes(node))),
    );
    return {
      faults,
      unaffected: nodes.filter((node) => !faults.some((fault) => fault.nodes.includes(node))),
    };
  }

  async #restart(
    given: Nodes,
    faults: readonly OpenFault[],
    unaffected: readonly NodeId[],
  ): Promise<Miss | undefined> {
    const { controller } = this.#tools.context;
    const stuck = unaffected.find((node) => !controller.isThere(node));
    if (stuck !== undefined) return missed(`${stuck} is not running, and no line has stopped only it`);
    // A name may also stand for nodes that an earlier line has restarted.
    const lasting = given.split('+').filter((word) => !dependsOnLeader(word));
    const running = this.#names
      .resolve([...unaffected, ...lasting].join('+'))
      .filter((node) => controller.isThere(node) && !faults.some(({ nodes }) => nodes.includes(node)));
    if (running.length === 0) return this.#end(faults);
    const target = running.join('+');
    const miss = await this.#begin({ kind: 'kill', target }, running, undefined);
    const ended = (['restart', 'resume'] as const).flatMap((ending) => this.#select(ending, target).faults);
    return miss ?? this.#end([...faults, ...ended]);
  }

  async #begin(fault: Fault, nodes: readonly NodeId[], label: string | undefined): Promise<Miss | undefined> {
    const { context, faults } = this.#tools;
    const { scenario, writesBehind, idSuffix } = this.#attempt;
    this.#begun += 1;
    const id = `${scenario.idPrefix}${this.#begun}${idSuffix}`;
    const ending = endingOf(fault);
    if (ending !== undefined) this.#open.add({ id, ending, label, words: fault.target.split('+'), nodes });
    if (nodes.length === 0) return undefined;
    const aimed =
      this.#ifRedundant(fault, nodes) ?? aimByName(context, this.#names, fault, nodes, writesBehind);
    return 'reason' in aimed ? aimed : faults.begin({ id, round: scenario.name }, aimed);
  }

  async #end(faults: readonly OpenFault[]): Promise<Miss | undefined> {
    if (faults.length === 0) return missed('it ends no active fault');
    for (const fault of faults) this.#open.delete(fault);
    return this.#tools.faults.end(faults.map(({ id }) => id));
  }

  #nodesOf({ kind, target }: Fault): readonly NodeId[] {
    return kind === 'rest' && target === 'all'
      ? this.#tools.context.controller.nodes
      : this.#names.resolve(target);
  }

  #canSuffer(fault: Fault, node: NodeId): boolean {
    const { controller } = this.#tools.context;
    if (fault.kind === 'pause') return controller.state(node) === 'up';
    if (['kill', 'power-cut'].includes(fault.kind) && controller.isKillableInStart(node)) return true;
    if (fault.kind === 'corrupt') return controller.state(node) !== 'lost';
    return !affectsProcesses(fault) || controller.isThere(node);
  }

  /** Returns a miss for a membership change that would change nothing. */
  #ifRedundant(fault: Fault, nodes: readonly NodeId[]): Miss | undefined {
    const { context, faults } = this.#tools;
    const { certain } = context.configurations;
    if (fault.kind !== 'membership' || certain === undefined || faults.hasOpenRequest) return undefined;
    const roleOf = (node: NodeId): string =>
      certain.voters.includes(node)
        ? 'a voter'
        : certain.learners.includes(node)
          ? 'a learner'
          : 'outside the cluster';
    const isLearner = fault.change === 'demote' || fault.learner === true;
    const wanted = fault.change === 'remove' ? 'outside the cluster' : isLearner ? 'a learner' : 'a voter';
    return nodes.every((node) => roleOf(node) === wanted)
      ? missed(`${nodes.join(', ')} is already ${wanted}`)
      : undefined;
  }
}
