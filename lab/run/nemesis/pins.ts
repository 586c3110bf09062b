/**
 * Pins the targets of a recorded run for a replay: each step targets the same nodes, even if the leader
 * differs.
 */
import type { HistoryEvent } from '../../formats/history/history.ts';
import { affectsDisks, type Fault } from '../../formats/plan/plan.ts';
import { fallbackId } from './disks.ts';
import { skipped, type Resolution, type ResolvedFault, type View } from './nemesis.ts';

/** The recorded target of each step, by step id. Steps that the recorded run did not reach are absent. */
export type Pins = ReadonlyMap<string, Resolution>;

/**
 * Returns the pin name for one turn of a shifting partition. Turns count from 1, and the first uses the step
 * id.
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
    // A disk fault that had targets was skipped only because the machine could not inject it. Later steps may
    // refer to its nodes.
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

/** Returns the recorded target, or why it cannot be used now. */
export function resolvePinned(fault: Fault, pin: Resolution, { running, spares }: View): Resolution {
  if (pin.kind === 'skipped')
    return {
      ...skipped('skipped-in-recording', `it was skipped in the recorded run too: ${pin.reason}`),
      isFinal: true,
    };
  // A spare need not be running, because a membership change starts it.
  const available = fault.kind === 'membership' ? [...running, ...spares] : running;
  const absent = pin.nodes.filter((node) => !available.includes(node));
  if (absent.length === 0) return pin;
  return skipped('not-running', `${absent.join(', ')}, its target in the recorded run, is not running`);
}

/**
 * For a membership change that targets the leader, returns the fault with the recorded leader as its target.
 */
export function pinnedFault(fault: Fault, pin: Resolution): Fault {
  const [leader] = pin.kind === 'resolved' ? pin.nodes : [];
  if (fault.kind !== 'membership' || fault.target !== 'leader' || leader === undefined) return fault;
  return { ...fault, target: leader };
}

/**
 * Returns a note for the history if a step targets the recorded leader, but the leader is now a different
 * node.
 */
export function pinnedRemark(fault: Fault, { nodes }: ResolvedFault, { leader }: View): string | undefined {
  if (fault.target !== 'leader' || leader === nodes[0]) return undefined;
  return `${nodes.join()} was the leader in the recorded run; now ${leader ?? 'no node'} is`;
}
