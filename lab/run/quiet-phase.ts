/**
 * Runs quiet phases: the faults and the clients stop, and a connected majority gets time to converge. Load,
 * elections and spare followers all hide a stall, so a phase avoids them.
 */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { isQuorum, isSameMembership, mustServe, possibleVoters } from '../formats/history/configurations.ts';
import type { NemesisEvent, NodeId } from '../formats/history/history.ts';
import type { Step } from '../formats/plan/plan.ts';
import { isolating } from './final-reads/isolated-reads.ts';
import type { ClientControl, ResolvedFault } from './nemesis/nemesis.ts';
import type { Pins } from './nemesis/pins.ts';
import type { RunContext } from './run-context.ts';
import { isUnmet } from '../check/progress/progress-check.ts';

export type QuietStep = Pick<Step, 'id' | 'fault'>;
type RecordStage = (stage: NemesisEvent['value']['stage'], fault: ResolvedFault, reason?: string) => void;

export class QuietRunner {
  readonly #context: RunContext;
  readonly #clients: ClientControl;
  readonly #pins: Pins;
  readonly #record: RecordStage;
  #hasChangedMembers = false;
  /** The log index of the latest confirmed configuration. A joint one before it is reported with the same voters. */
  #configIndex = 0;
  #hasTimedOut = false;

  constructor(context: RunContext, clients: ClientControl, pins: Pins, record: RecordStage) {
    this.#context = context;
    this.#clients = clients;
    this.#pins = pins;
    this.#record = record;
    context.recorder.onEvent((event) => {
      if (event.f !== 'change-membership') return;
      this.#hasChangedMembers = true;
      this.#configIndex = event.value.answer?.index ?? this.#configIndex;
    });
  }

  /** See `NemesisRunner.quiet`. */
  async run(step: QuietStep, signal: AbortSignal, heal?: () => Promise<void>): Promise<boolean> {
    const context = this.#context;
    const { cluster, controller, progress } = context;
    const { electionMs, recoverWithinMs } = context.plan;
    // While the caller's faults are active, a long wait may be in vain.
    const waitMs = heal === undefined ? recoverWithinMs : 2 * electionMs[1];
    if (this.#needsRemovedNode()) await context.until(() => !this.#needsRemovedNode(), waitMs, signal);
    if (progress.current !== undefined) await progress.current;
    const nodes = this.#majority(step);
    const rules = controller.started.flatMap((node) => (nodes.includes(node) ? [] : isolating(node, nodes)));
    const resolved = { step: step.id, fault: step.fault, nodes, rules };
    const reason = signal.aborted ? 'the run is stopping' : this.#whySkipped(nodes);
    if (reason !== undefined) {
      this.#record('skipped', resolved, reason);
      await heal?.();
      return !this.#hasTimedOut;
    }
    this.#record('begins', resolved);
    for (const node of controller.nodes) this.#clients.avoid(node);
    cluster.freezeFaults?.(true);
    if (rules.length > 0) await context.unlessFailed(cluster.links.impose(step.id, rules));
    await heal?.();
    await context.unlessFailed(controller.revive(nodes));
    this.#record('in-force', resolved);
    const stableMs = (step.fault.kind === 'quiet' ? step.fault.stableMs : undefined) ?? 2 * electionMs[1];
    this.#hasTimedOut = isUnmet(
      await progress.check({ property: 'converges', requests: ['write'], catchesUp: true, stableMs }),
    );
    this.#record('ends', resolved);
    if (rules.length > 0) await context.unlessFailed(cluster.links.lift(step.id));
    cluster.freezeFaults?.(false);
    for (const node of controller.nodes) this.#clients.stopAvoiding(node);
    this.#record('over', resolved);
    return !this.#hasTimedOut;
  }

  #whySkipped(nodes: readonly NodeId[]): string | undefined {
    const { plan, guarantees, configurations } = this.#context;
    if (this.#hasTimedOut) return 'an earlier quiet phase did not converge';
    if (plan.othersChangeVoters === true) return 'the simulator changes the voters, so no majority is known';
    if (this.#needsRemovedNode()) return 'too few voters know that a node was removed';
    return mustServe(configurations.possible, nodes, guarantees) ? undefined : 'no majority is left';
  }

  /** Returns the nodes to connect. Removed nodes are never among them, because they may disrupt a correct leader. */
  #majority({ id, fault }: QuietStep): NodeId[] {
    const { plan, guarantees, controller, observer, configurations } = this.#context;
    const { possible } = configurations;
    const members = controller.started.filter(
      (node) =>
        controller.state(node) !== 'lost' &&
        !controller.damaged.has(node) &&
        possible.some(({ voters, learners }) => voters.includes(node) || learners.includes(node)),
    );
    if (fault.target === 'all') return members;
    const { leader } = observer;
    const pin = this.#pins.get(id);
    const termOf = (node: NodeId | null): number => (node === null ? 0 : (observer.status(node)?.term ?? 0));
    const rank = (node: NodeId): number => {
      if (node === leader) return 0;
      if (!this.#knowsConfiguration(node)) return 4;
      // A node with a higher term would force an election.
      if (leader !== null && termOf(node) > termOf(leader)) return 3;
      return pin?.kind === 'resolved' && pin.nodes.includes(node) ? 1 : 2;
    };
    // A follower that is behind may be stuck. A node without a status has probably just crashed.
    const appliedBy = (node: NodeId): number => observer.status(node)?.appliedIndex ?? 0;
    const voters = possibleVoters(possible);
    const candidates = members.filter((node) => voters.includes(node));
    // A store may keep its data on only some of its nodes, so it loses just one.
    const size = Math.max(
      Math.floor(voters.length / 2) + 1,
      guarantees.readsFromAnyMajority ? 0 : voters.length - 1,
    );
    const chosen = seededRandom(forkSeed(plan.seed, `step-${id}`))
      .sample(candidates, candidates.length)
      .toSorted((a, b) => rank(a) - rank(b) || appliedBy(a) - appliedBy(b))
      .slice(0, size);
    return chosen.every((node) => this.#knowsConfiguration(node)) ? chosen.toSorted() : members;
  }

  /** Until a majority knows that a removal is committed, an election may need the vote of the removed node. */
  #needsRemovedNode(): boolean {
    const { controller, observer, configurations, guarantees } = this.#context;
    const voters = possibleVoters(configurations.possible);
    if (!this.#hasChangedMembers || controller.started.every((node) => voters.includes(node))) return false;
    const isUnreported = (node: NodeId): boolean =>
      !guarantees.reportsExactStatus && observer.status(node)?.configIndex === undefined;
    return !isQuorum(configurations.possible, (node) => isUnreported(node) || this.#knowsConfiguration(node));
  }

  /** A node with an outdated configuration may need votes from outside a majority of the current one. */
  #knowsConfiguration(node: NodeId): boolean {
    if (!this.#hasChangedMembers) return true;
    const { observer, configurations } = this.#context;
    const { certain } = configurations;
    const {
      voters = [],
      learners = [],
      configIndex = Infinity,
      commitIndex = 0,
    } = observer.status(node) ?? {};
    return (
      certain !== undefined &&
      configIndex >= this.#configIndex &&
      configIndex <= commitIndex &&
      isSameMembership({ voters, learners }, certain)
    );
  }
}
