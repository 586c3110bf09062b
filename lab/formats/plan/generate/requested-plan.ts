/**
 * Generates the plan for the options of `raft-lab test`, with warnings where it differs from what was
 * requested.
 */
import { dataKinds } from '@raft-lab/workloads';
import { usage } from '../../../support/lab-error.ts';
import { defaultWorkload, storageKinds, votersMax, type Plan } from '../plan.ts';
import { withQuietPhase } from './fixed-scenarios.ts';
import { generatePlan, hasCore, possibleKinds, type PlanOptions } from './generate-plan.ts';
import { durationMsMin } from './scenarios/with-default-scenarios.ts';
import { withStorageFaults } from './storage-faults.ts';

/** Without captured messages, the scenarios are the only test of a store's Raft, so they get more time. */
const uncapturedFactor = 1.5;

interface Request {
  /** Whether the user listed fault kinds explicitly instead of using `all`. */
  readonly hasNemesisOption: boolean;
  readonly hasTimeOption: boolean;
}

/**
 * Returns the plan, and warnings for the user. If the user named fault kinds, each must occur for the run to
 * pass.
 *
 * @throws LabError `usage` if a named kind is impossible with this number of nodes
 */
export function requestedPlan(
  wanted: PlanOptions,
  { hasNemesisOption, hasTimeOption }: Request,
): { readonly plan: Plan; readonly notes: string[] } {
  if (hasNemesisOption) rejectImpossible(wanted);
  const options = { workload: defaultWorkload, data: dataKinds, hasRounds: !hasNemesisOption, ...wanted };
  const storeKinds = wanted.storeRounds?.kinds ?? [];
  const isLonger = !hasTimeOption && hasCore(options) && wanted.abilities?.capture === false;
  const plan = generatePlan({
    ...options,
    ...(isLonger && { durationMs: uncapturedFactor * wanted.durationMs }),
    ...(hasNemesisOption && { requiredKinds: [...possibleKinds(wanted), ...storeKinds] }),
  });
  const isShort = !hasNemesisOption && wanted.durationMs < durationMsMin;
  const lack = storeKinds.length === 0 ? '' : `, and has no ${storeKinds.join(' and no ')}`;
  const note = `A run of less than ${durationMsMin / 1_000} s may miss some kinds of faults${lack}. Run longer (--time), or name the faults that it must have (--nemesis).`;
  return {
    plan: withQuietPhase(withStorageFaults(plan, [...wanted.kinds, ...storeKinds])),
    notes: isShort ? [note] : [],
  };
}

function rejectImpossible(options: PlanOptions): void {
  const possible = possibleKinds(options);
  const kind = options.kinds.find((named) => !possible.includes(named) && !storageKinds.includes(named));
  if (kind === undefined) return;
  const sizes = Array.from({ length: votersMax }, (_, i) => i + 1).filter((nodes) =>
    possibleKinds({ ...options, nodes }).includes(kind),
  );
  throw usage(
    `The fault ${kind} needs ${sizes[0]} to ${sizes.at(-1)} nodes, but the run has ${options.nodes}. Change --nodes, or remove it from --nemesis.`,
  );
}
