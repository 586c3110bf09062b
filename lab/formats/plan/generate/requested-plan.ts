/**
 * Generates the plan for the options of `raft-lab test`, with warnings where it differs from what was
 * requested.
 */
import { dataKinds } from '@raft-lab/workloads';
import { usage } from '../../../support/lab-error.ts';
import { defaultWorkload, storageKinds, votersMax, type Plan } from '../plan.ts';
import {
  generatePlan,
  hasScenarios,
  possibleKinds,
  scenarioLimitsOf,
  type PlanOptions,
} from './generate-plan.ts';
import { withQuietSteps } from './quiet-steps.ts';
import { durationMsMin, spreadScenarios, withScenariosFor } from './scenarios/with-scenarios.ts';
import { defaultDurationMs, shortPlanRemark } from './short-plan.ts';
import { withStorageSteps } from './storage-steps.ts';

interface Request {
  /** Whether the user listed fault kinds explicitly instead of using `all`. */
  readonly hasNemesisOption: boolean;
  readonly hasTimeOption: boolean;
}

/**
 * Returns the plan, and warnings for the user. If the user named fault kinds, each must occur for the run to
 * pass. If the user chose `all`, only the kinds that the run has time for are required. A run that is too
 * short for any fault cannot pass.
 *
 * @throws LabError `usage` if a named kind is impossible with this number of nodes
 */
export function requestedPlan(
  wanted: PlanOptions,
  { hasNemesisOption, hasTimeOption }: Request,
): { readonly plan: Plan; readonly notes: string[] } {
  if (hasNemesisOption) rejectImpossible(wanted);
  const hasRounds = !hasNemesisOption;
  const options = {
    workload: defaultWorkload,
    data: dataKinds,
    hasRounds,
    ...wanted,
    durationMs: hasTimeOption ? wanted.durationMs : defaultDurationMs({ ...wanted, hasRounds }),
  };
  const bestEffort = generatePlan({ ...options, requiredKinds: [] });
  const isRequired = hasNemesisOption || (bestEffort.schedule.length === 0 && !hasScenarios(options));
  const plan = isRequired ? generatePlan({ ...options, requiredKinds: possibleKinds(options) }) : bestEffort;
  const notes: string[] = [];
  if (options.durationMs > wanted.durationMs && !hasScenarios(options))
    notes.push(
      `The run lasts ${options.durationMs / 1_000} s instead of ${wanted.durationMs / 1_000} s: elections take up to ${plan.electionMs[1]} ms, so every fault lasts longer. Use --time to set a different duration.`,
    );
  const remark = shortPlanRemark(options);
  if (remark !== undefined)
    notes.push(isRequired ? `${remark} This run can only fail or be inconclusive.` : remark);
  const { kinds, storeRounds } = wanted;
  const usual = withStorageSteps(withQuietSteps(plan), [...kinds, ...(storeRounds?.kinds ?? [])]);
  if (hasScenarios(options)) return { plan: spreadScenarios(usual), notes };
  if (storeRounds === undefined) return { plan: usual, notes };
  if (hasNemesisOption)
    return { plan: withScenariosFor(storeRounds.kinds, usual, scenarioLimitsOf(options)), notes };
  notes.push(
    `A run of less than ${durationMsMin / 1_000} s has no ${storeRounds.kinds.join(' and no ')}, unless you select that with --nemesis.`,
  );
  return { plan: usual, notes };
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
