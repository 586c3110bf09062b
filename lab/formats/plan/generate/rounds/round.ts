/** Shorthands for writing rounds: faults that follow each other at events instead of fixed times (docs/plan.md). */
import { restartsNodes, type Fault, type RoundAction, type RoundWait } from '../../plan.ts';
import type { FaultTemplate, TemplateStep } from '../fault-template.ts';

export type RoundStep = Pick<TemplateStep, 'as' | 'fault'> & { readonly next: RoundAction[] };

export interface Round {
  readonly name: string;
  readonly nodesMin: number;
  /** Whether the leader is certain to lose its office. */
  readonly deposes: boolean;
  readonly steps: readonly RoundStep[];
}

export const step = (fault: Fault, ...next: RoundAction[]): RoundStep => ({ fault, next });
export const named = (as: string, fault: Fault, ...next: RoundAction[]): RoundStep => ({ as, fault, next });

export const end = (...names: string[]): RoundAction => ({ ends: names });
export const sleep = (ms: number): RoundAction => ({ ms });
/** @param ms how long this usually takes, with the default election timeout */
export const until = (what: RoundWait, ms: number): RoundAction => ({ until: what, ms });
export const untilNewLeaderWrites = until('write', 300);

export const kill = (target: string): Fault => ({ kind: 'kill', target });
export const rest: Fault = { kind: 'rest', target: 'all' };
/** The default count sends one request for each register. */
export const burst = (of: 'read' | 'write', target: string, count = 5): Fault => ({
  kind: 'burst',
  target,
  of,
  count,
});
export const cut = (target: string, others?: string): Fault => ({
  kind: 'partition',
  shape: 'isolate',
  target,
  cut: 'black-hole',
  ...(others !== undefined && { others }),
});
export const oneWay = (target: string, direction: 'inbound' | 'outbound', others?: string): Fault => ({
  kind: 'partition',
  shape: 'one-way',
  target,
  direction,
  cut: 'black-hole',
  ...(others !== undefined && { others }),
});
export const delay = (target: string, direction: 'inbound' | 'outbound', latencyMs: number): Fault => ({
  kind: 'latency',
  target,
  direction,
  latencyMs,
  jitterMs: 0,
});

type MessageFault = Extract<Fault, { kind: 'message' }>;

export const messages = (
  how: MessageFault['how'],
  of: MessageFault['of'],
  fields: Partial<MessageFault> = {},
): Fault => ({ kind: 'message', target: 'all', upTo: 1_000, how, of, ...fields });

/** The most followers that a leader can do without. */
export const dispensableFollowers = (nodes: number): string => `followers:${Math.floor((nodes - 1) / 2)}`;

/** The time that a restart usually takes. */
const restartMs = 400;

/** Returns the template of a round. The times of its steps are estimates, which reserve its place in a plan. */
export function templateOf({ name, nodesMin, deposes, steps }: Round): FaultTemplate {
  const endsMs = new Map<string | undefined, number>();
  let nowMs = 0;
  const begun = steps.map((each) => {
    const afterMs = nowMs;
    for (const action of each.next) {
      if ('ms' in action) nowMs += action.ms;
      else {
        const ended = steps.filter(({ as = '' }) => action.ends.includes(as));
        if (ended.some(({ fault }) => restartsNodes(fault))) nowMs += restartMs;
        for (const { as } of ended) endsMs.set(as, nowMs);
      }
    }
    return { ...each, round: name, afterMs };
  });
  const timed = begun.map((each) => ({
    ...each,
    forMs: Math.max(1, (endsMs.get(each.as) ?? nowMs) - each.afterMs),
  }));
  // A round also runs without its faults on single messages.
  const [main = 'partition', ...others] = new Set(
    steps.map(({ fault }) => fault.kind).filter((kind) => kind !== 'message'),
  );
  return {
    lane: 'hard',
    combination: { name, reports: [] },
    kinds: [main, ...others],
    nodesMin,
    deposes,
    generate: () => timed,
  };
}
