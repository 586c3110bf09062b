/** Finds out whether the steps of a plan began in the order in which the plan lists them. */
import { nsPerMs } from '../format.ts';
import type { Facts } from './facts.ts';

/** Steps that are planned closer together than this have no order to lose. */
const plannedApartMsMin = 100;
/** Steps that began closer together than this began at once. */
const begunApartMsMin = 30;

/** Returns how many steps began, and how many of them began with or after a step that was planned later. */
export function stepOrder({ plan, history }: Pick<Facts, 'plan' | 'history'>): {
  readonly begun: number;
  readonly overtaken: number;
} {
  const beginnings = history
    .filter((event) => event.process === 'nemesis')
    .filter(({ value }) => value.stage === 'begins');
  const byStep = Map.groupBy(beginnings, ({ value }) => value.step);
  const begun = plan.schedule.flatMap(({ id, afterMs, round }) => {
    const first = byStep.get(id)?.[0];
    // A round keeps its order, however soon its events come.
    return first === undefined || round !== undefined
      ? []
      : [{ plannedMs: afterMs, begunMs: first.time / nsPerMs }];
  });
  const overtaken = begun.filter((step) =>
    begun.some(
      ({ plannedMs, begunMs }) =>
        plannedMs > step.plannedMs + plannedApartMsMin && begunMs < step.begunMs + begunApartMsMin,
    ),
  );
  return { begun: begun.length, overtaken: overtaken.length };
}
