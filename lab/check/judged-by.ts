/** Applies the field `judgedBy` of a plan: the properties that decide the verdict of an unfinished node. */
import type { Evidence } from './evidence.ts';
import type { Facts } from './facts/facts.ts';
import { inconclusive, violation } from './finding.ts';
import {
  isLinearizability,
  linearizableWithoutReads,
  linearizableWrites,
} from './properties/linearizable-writes.ts';
import { resultOfFindings, type PropertyOrSkip, type PropertyResult } from './property.ts';

/** The property that nodes use only the addresses in RAFT_PEERS, as the contract requires. */
export const bypassedLinks = 'links';

/** The properties that check the lab and the plan. They always count, and their failures are not bugs of a node. */
export const labProperties: readonly string[] = ['lab', 'coverage'];

/** The descriptions of the properties that are checked only if `judgedBy` names them. */
export const optionalProperties: Readonly<Record<string, string>> = {
  [linearizableWrites]: 'Writes, compare-and-sets and the final reads are linearizable.',
  [bypassedLinks]: 'The nodes communicate only through the addresses that the lab gives them.',
};

interface Selected {
  readonly results: readonly PropertyOrSkip[];
  /** The violations of the other properties. */
  readonly ignored: readonly PropertyResult[];
}

/** Returns the results that count. They include the optional properties that `judgedBy` names. */
export function selectResults(
  facts: Facts,
  all: readonly PropertyOrSkip[],
  bypass: Evidence | undefined,
): Selected {
  const { judgedBy } = facts.plan;
  if (judgedBy === undefined) return { results: all, ignored: [] };
  const isSelected = ({ name }: PropertyOrSkip): boolean =>
    judgedBy.includes(name) || labProperties.includes(name);
  const writes = judgedBy.includes(linearizableWrites) ? [linearizableWithoutReads(facts)] : [];
  const links = bypass === undefined ? [] : [resultOfFindings(bypassedLinks, [violation(bypass)])];
  const results = [...writes, ...all, ...links].filter(isSelected);
  const hasEvidence =
    facts.simViolation !== undefined ||
    results.some(({ name, outcome }) => outcome !== 'skipped' && !labProperties.includes(name));
  return {
    results: hasEvidence ? results : [...results, nothingJudged(judgedBy)],
    ignored: all
      .filter((result) => result.outcome === 'failed')
      // If the writes alone are not linearizable, the whole history adds nothing.
      .filter(
        (result) =>
          !isSelected(result) &&
          !(isLinearizability(result.name) && writes.some(({ outcome }) => outcome === 'failed')),
      ),
  };
}

function nothingJudged(judgedBy: readonly string[]): PropertyResult {
  const summary = `No property of judgedBy (${judgedBy.join(', ')}) had anything to check. List one that this plan tests (docs/reference/results.md).`;
  return resultOfFindings('judgedBy', [inconclusive('coverage', summary)]);
}
