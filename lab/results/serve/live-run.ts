/** The current cluster state and statistics of a run, updated incrementally from its history events. */
import { LatestRequests } from '../../explain/diagram/requests.ts';
import { RoleSpans } from '../../explain/diagram/role-spans.ts';
import {
  initialNode,
  unknownTerm,
  type LinkCut,
  type Moment,
  type NodeMoment,
  type TimeWindow,
} from '../../explain/diagram/moment.ts';
import { Configurations } from '../../formats/history/configurations.ts';
import type { HistoryEvent, Membership, NemesisEvent, NodeId } from '../../formats/history/history.ts';
import { isClientEvent } from '../../formats/history/operations.ts';
import { pausesNodes, type Plan } from '../../formats/plan/plan.ts';
import { Progress } from '../../run/progress.ts';
import { isCut } from '../../check/facts/periods.ts';

export class LiveRun {
  readonly plan: Plan;
  readonly progress = new Progress();
  readonly requests = new LatestRequests();
  /**
   * The time of the latest history event. It serves as the current time, since a run in progress records
   * several events per second.
   */
  nowNs = 0;
  readonly #nodes: Map<NodeId, NodeMoment>;
  readonly #roleSpans = new RoleSpans();
  readonly #configurations: Configurations;
  /** The active faults, by step id. */
  readonly #activeFaults = new Map<string, NemesisEvent['value']>();
  /** The nodes that are currently isolated while the keys are read at the end of the run. */
  #cutOff: readonly NodeId[] = [];

  constructor(plan: Plan) {
    this.plan = plan;
    this.#nodes = new Map(plan.nodes.map((id) => [id, { ...initialNode(id), voters: plan.voters }]));
    this.#configurations = new Configurations(plan.voters);
  }

  /** The most recent configuration that is known to have been in effect. */
  get members(): Membership {
    return this.#configurations.possible[0] ?? { voters: [], learners: [] };
  }

  get activeFaults(): readonly NemesisEvent['value'][] {
    return [...this.#activeFaults.values()];
  }

  see(event: HistoryEvent): void {
    this.nowNs = event.time;
    this.progress.see(event);
    this.#configurations.take(event);
    if (isClientEvent(event)) this.requests.see(event);
    else if (event.process === 'nemesis') this.#seeFault(event);
    else if (event.process === 'observer') this.#observe(event);
  }

  get moment(): Moment {
    return { atNs: this.nowNs, nodes: [...this.#nodes.values()], transmissions: [], cuts: this.#cuts() };
  }

  /**
   * Returns the diagram data for the last `ns` nanoseconds of the run. The end time is rounded down to a
   * whole second, so that the diagram changes only once per second. A run shorter than `ns` is not padded,
   * because a narrow screen shows only the diagram's right end, which would then be empty.
   */
  recentWindow(ns: number): TimeWindow {
    const toNs = Math.max(Math.floor(this.nowNs / 1e9), 1) * 1e9;
    const fromNs = Math.max(0, toNs - ns);
    const roleSpans = this.#roleSpans
      .between(fromNs, toNs)
      .map((span) => ({ ...span, toNs: Math.min(span.toNs, this.nowNs) }));
    return { fromNs, toNs, nodes: this.plan.nodes, roleSpans, transmissions: [], marks: [] };
  }

  #seeFault({ value }: NemesisEvent): void {
    const { step, stage, fault, nodes } = value;
    if (stage === 'in-force') this.#activeFaults.set(step, value);
    if (stage === 'over' || stage === 'failed') this.#activeFaults.delete(step);
    if (!pausesNodes(fault) || (stage !== 'in-force' && stage !== 'over')) return;
    for (const node of nodes)
      if (this.#nodes.get(node)?.state !== 'down')
        this.#change(node, { state: stage === 'over' ? 'up' : 'paused' });
  }

  #observe(event: Extract<HistoryEvent, { process: 'observer' }>): void {
    switch (event.f) {
      case 'life':
        this.#change(event.node, { state: event.value.state });
        return;
      case 'exit':
      case 'start-failed':
        this.#change(event.node, { state: 'down' });
        return;
      case 'cut-off':
        this.#cutOff = event.value.cut;
        return;
      case 'partial-status':
        this.#change(event.node, { role: event.value.status.role ?? 'unknown', term: unknownTerm });
        return;
      case 'status': {
        const { role, term, leader, voters, commitIndex = 0, snapshotIndex = 0 } = event.value.status;
        const { lastLogIndex: lastIndex = commitIndex } = event.value.status;
        this.#change(event.node, {
          role,
          term,
          leader,
          commitIndex,
          snapshotIndex,
          lastIndex,
          flushedIndex: lastIndex,
          ...(voters === undefined ? {} : { voters }),
        });
        return;
      }
      default:
    }
  }

  #change(id: NodeId, change: Partial<NodeMoment>): void {
    const node = { ...(this.#nodes.get(id) ?? initialNode(id)), ...change };
    this.#nodes.set(id, node);
    this.#roleSpans.take(id, node, this.nowNs);
  }

  #cuts(): LinkCut[] {
    const rules = this.activeFaults.flatMap((fault) => fault.rules);
    const others = this.plan.nodes.filter((node) => !this.#cutOff.includes(node));
    return [
      ...rules.filter(isCut).map(({ flow }) => flow),
      ...this.#cutOff.flatMap((from) => others.map((to) => ({ from, to }))),
    ];
  }
}
