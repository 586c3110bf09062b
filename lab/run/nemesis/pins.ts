/**
 * Extracts the target nodes of each plan step from a recorded run. A replay then injects each fault into the
 * same nodes, even if a different node is leader this time.
 */
import type { HistoryEvent } from '../../formats/history/history.ts';
import { affectsDisks, type Fault } from '../../formats/plan/plan.ts';
import { fallbackId } from './disks.ts';
import { skipped, type Resolution, type ResolvedFault, type NemesisView } from './nemesis.ts';

/** The targets that each plan step had in a recorded run, by step id. Steps that never started are absent. */
export type Pins = ReadonlyMap<string, Resolution>;

/**
 * Returns the key in `Pins` for one turn of a partition that changes its sides periodically. Turns
 * count from 1, and the key of the first turn is the plain step id.
 */
export function turnOf(step: string, turn: number): string {
  return turn === 1 ? step : `${step}, turn ${turn}`;
}

export function pinsOf(history: readonly HistoryEvent[]): Pins {
  const pins = new Map<string, Resolution>();
  const turns = new Map<string, number>();
  const fallbacks = new Set<string>();
  for (const event of history) {
    if (event.process !== 'nemesis' || fallbacks.has(event.value.step)) continue;
    const { step, stage, fault, nodes, rules, reason } = event.value;
    if (stage === 'in-force') {
      const turn = (turns.get(step) ?? 0) + 1;
      turns.set(step, turn);
      pins.set(turnOf(step, turn), { kind: 'resolved', nodes, rules });
    }
    if (stage !== 'skipped') continue;
    // If a skipped disk fault has target nodes, it was skipped only because the machine did not support disk
    // faults. Keep those targets, because later plan steps can refer to them.
    const hadTargets = affectsDisks(fault) && nodes.length > 0;
    if (hadTargets) fallbacks.add(fallbackId(step));
    pins.set(
      step,
      hadTargets
        ? { kind: 'resolved', nodes, rules }
        : skipped('skipped-in-recording', reason ?? 'no reason was given'),
    );
  }
  return pins;
}

/** Returns whether any fault was injected, so that there is something to replay. */
export function hasReplayableFaults(pins: Pins): boolean {
  return pins.values().some(({ kind }) => kind === 'resolved');
}

/** Returns the targets from the recorded run, or the reason why the replay cannot use them now. */
export function resolvePinned(fault: Fault, pin: Resolution, { running, spares }: NemesisView): Resolution {
  if (pin.kind === 'skipped')
    return {
      ...skipped('skipped-in-recording', `it was skipped in the recorded run too: ${pin.reason}`),
      isFinal: true,
    };
  // A spare node does not have to be running, because a membership change starts it.
  const available = fault.kind === 'membership' ? [...running, ...spares] : running;
  const absent = pin.nodes.filter((node) => !available.includes(node));
  if (absent.length === 0) return pin;
  return skipped('not-running', `${absent.join(', ')}, its target in the recorded run, is not running`);
}

/**
 * Replaces the target `leader` in a membership change with the name of the node that was leader in the
 * recorded run. Other faults are returned unchanged.
 */
export function pinnedFault(fault: Fault, pin: Resolution): Fault {
  const [leader] = pin.kind === 'resolved' ? pin.nodes : [];
  if (fault.kind !== 'membership' || fault.target !== 'leader' || leader === undefined) return fault;
  return { ...fault, target: leader };
}

/**
 * Returns a remark for the history if a fault was meant for the leader, but hits a node that is not the
 * leader now. This can happen because a replay targets the node that was leader in the recorded run.
 */
export function pinnedRemark(
  fault: Fault,
  { nodes }: ResolvedFault,
  { leader }: NemesisView,
): string | undefined {
  if (fault.target !== 'leader' || leader === nodes[0]) return undefined;
  return `${nodes.join()} was the leader in the recorded run; now ${leader ?? 'no node'} is`;
}
