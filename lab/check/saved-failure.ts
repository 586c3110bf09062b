/** A reproducer passes only if its run could have shown the failure that it was saved for. */
import { plannedFaults } from '../formats/plan/scenario/plan-scenarios.ts';
import { savedKindOf } from '../formats/plan/scenario/shrunk.ts';
import { describeSkip, type Skip } from '../support/check-outcome.ts';
import type { Facts } from './facts/facts.ts';
import { injectedSteps } from './facts/steps.ts';
import { inconclusive } from './finding.ts';
import { hasLeaderReads } from './harms/read-bounds.ts';
import { adviceOf } from './progress/stalls.ts';
import { skipOfRequirement } from './properties/coverage-requirements.ts';
import { withoutFeature } from './properties/skips.ts';
import { resultOfFindings, type PropertyOrSkip } from './property.ts';

/** Adds an inconclusive result if no property has failed, and the run lacked something that the failure needs. */
export function withSavedFailure(
  facts: Facts,
  results: readonly PropertyOrSkip[],
): readonly PropertyOrSkip[] {
  const kind = savedKindOf(facts.plan);
  if (kind === undefined || results.some(({ outcome }) => outcome === 'failed')) return results;
  const missing =
    missingFault(facts) ?? missingCheck(kind, facts, results) ?? missingEvidence.get(kind)?.(facts);
  if (missing === undefined) return results;
  const summary = `The replay could not look for ${kind}, which the scenario was saved for: ${describeSkip(missing)}`;
  return [...results, resultOfFindings('saved-failure', [inconclusive('coverage', summary)])];
}

/** A saved scenario has only faults that its failed run injected, even if their lines begin with `try`. */
function missingFault(facts: Facts): Skip | undefined {
  const injected = new Set(injectedSteps(facts.steps).map(({ fault }) => fault.kind));
  const skip = plannedFaults(facts.plan)
    .filter(({ kind }) => !injected.has(kind))
    .flatMap(({ kind }) => skipOfRequirement(facts, `fault:${kind}`) ?? [])
    .at(0);
  return skip && { reason: skip.reason, remedy: sameSetup };
}

function missingCheck(kind: string, facts: Facts, results: readonly PropertyOrSkip[]): Skip | undefined {
  const [property] = kind.split('/');
  const result = results.find(({ name }) => name === property);
  if (property === 'workload' && result === undefined)
    return { reason: 'the run had no custom workload', remedy: sameSetup };
  // The check of an adapter's membership changes can show this failure before the scenario begins.
  if (kind === 'membership')
    return facts.features.has(kind) ? undefined : { ...withoutFeature(kind, facts), remedy: sameSetup };
  return result?.outcome === 'skipped' ? { reason: result.reason, remedy: sameSetup } : undefined;
}

const sameSetup = 'Replay it with the set-up of the failed run.';

/** What a kind of failure needs besides its property. */
const missingEvidence = new Map(
  Object.entries<(facts: Facts) => Skip | undefined>({
    'linearizable/repeated-write': ({ operations }) =>
      operations.some(({ f, outcome }) => f === 'append' && outcome === 'ok')
        ? undefined
        : { reason: 'only appends show it, and none succeeded', remedy: 'Declare append in the adapter.' },

    'linearizable/stale-read'(facts) {
      const { localReads } = facts.guarantees;
      // A compare-and-set must be current even with local reads.
      const hasCas = facts.operations.some(({ f, outcome }) => f === 'cas' && outcome === 'ok');
      if (localReads === 'none' || hasCas || hasLeaderReads(facts)) return undefined;
      return {
        reason: `with localReads: ${localReads}, every read of this run was allowed to be stale`,
        remedy:
          localReads === 'all'
            ? 'Remove that from the adapter, or delete the scenario if stale reads are intended.'
            : 'Report the role and the term in the status.',
      };
    },

    'no progress': (facts) =>
      !facts.guarantees.usesLabProtocols && adviceOf(facts).length > 0
        ? {
            reason: 'the store stalled under a partial partition, which its adapter allows',
            remedy: 'Declare survivesPartialPartitions, or remove that partition from the scenario.',
          }
        : undefined,
  }),
);
