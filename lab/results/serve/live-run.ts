/** A run as a picture of its cluster, and its numbers: a fold over the history. */
import { LatestRequests } from '../diagram/requests.ts';
import { Standings } from '../diagram/standings.ts';
import { unheard, type LinkCut, type Moment, type NodeMoment, type Stretch } from '../diagram/moment.ts';
import { Configurations } from '../../formats/history/configurations.ts';
import type { HistoryEvent, Membership, NemesisEvent, NodeId } from '../../formats/history/history.ts';
import { isClientEvent } from '../../formats/history/operations.ts';
import type { Plan } from '../../formats/plan/plan.ts';
import { Progress } from '../../run/progress.ts';
import { isCut } from '../../check/facts/periods.ts';

export class LiveRun {
  readonly plan: Plan;
  readonly progress = new Progress();
  readonly requests = new LatestRequests();
  /** The time of the last event: a run that goes on has some every moment. */
  nowNs = 0;
  readonly #nodes: Map<NodeId, NodeMoment>;
  readonly #standings = new Standings();
  readonly #configurations: Configurations;
  /** By step. */
  readonly #inForce = new Map<string, NemesisEvent['value']>();
  /** In the final reads. */
  #cutOff: readonly NodeId[] = [];

  constructor(plan: Plan) {
    this.plan = plan;
    this.#nodes = new Map(plan.nodes.map((id) => [id, { ...unheard(id), voters: plan.voters }]));
    this.#configurations = new Configurations(plan.voters);
  }

  /** The configuration that was last known to be in force. */
  get members(): Membership {
    return this.#configurations.possible[0] ?? { voters: [], learners: [] };
  }

  /** Faults in force. */
  get inForce(): readonly NemesisEvent['value'][] {
    return [...this.#inForce.values()];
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
    return { atNs: this.nowNs, nodes: [...this.#nodes.values()], passages: [], cuts: this.#cuts() };
  }

  /**
   * The last `ns` of the run, up to a whole second, so that the picture is drawn once a second. It ends with the
   * present also in a young run: a narrow screen shows only its end.
   */
  lately(ns: number): Stretch {
    const toNs = Math.max(Math.floor(this.nowNs / 1e9), 1) * 1e9;
    const fromNs = Math.max(0, toNs - ns);
    const standings = this.#standings
      .between(fromNs, toNs)
      .map((one) => ({ ...one, toNs: Math.min(one.toNs, this.nowNs) }));
    return { fromNs, toNs, nodes: this.plan.nodes, standings, passages: [], marks: [] };
  }

  #seeFault({ value }: NemesisEvent): void {
    const { step, stage, fault, nodes } = value;
    if (stage === 'in-force') this.#inForce.set(step, value);
    if (stage === 'over' || stage === 'failed') this.#inForce.delete(step);
    if (fault.kind !== 'pause' || (stage !== 'in-force' && stage !== 'over')) return;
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
      case 'status': {
        const { role, term, leader, voters, commitIndex = 0, snapshotIndex = 0 } = event.value.status;
        const { lastLogIndex: lastIndex = commitIndex } = event.value.status;
        this.#change(event.node, {
          ...{ role, term, leader, commitIndex, snapshotIndex },
          ...{ lastIndex, flushedIndex: lastIndex },
          ...(voters === undefined ? {} : { voters }),
        });
        return;
      }
      default:
    }
  }

  #change(id: NodeId, change: Partial<NodeMoment>): void {
    const node = { ...(this.#nodes.get(id) ?? unheard(id)), ...change };
    this.#nodes.set(id, node);
    this.#standings.take(id, node, this.nowNs);
  }

  #cuts(): LinkCut[] {
    const rules = this.inForce.flatMap((fault) => fault.rules);
    const others = this.plan.nodes.filter((node) => !this.#cutOff.includes(node));
    return [
      ...rules.filter(isCut).map(({ flow }) => flow),
      ...this.#cutOff.flatMap((from) => others.map((to) => ({ from, to }))),
    ];
  }
}
