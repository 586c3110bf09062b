/** Decides whether a violated rule may be shown as the cause of a failed property. */
import type { Evidence } from '../evidence.ts';
import type { Facts } from '../facts/facts.ts';
import type { PropertyResult } from '../property.ts';
import { raftRules, type RaftRuleName, type Rule } from '../rules/rules.ts';
import { detailsOf } from '../violation-formats.ts';

const damagesData = ({ impact }: Rule): boolean => impact.severity === 'data';

/**
 * The properties that only some rules can make fail. Any violation can lead to a crash, a stall or a further
 * violation, which is what the other properties report.
 */
const possibleCauses: Readonly<Record<string, (rule: Rule) => boolean>> = {
  linearizable: damagesData,
  'linearizable-writes': damagesData,
  quorum: damagesData,
  membership: ({ part }) => part === 'membership',
  compaction: ({ part }) => part === 'snapshots',
  budget: ({ part }) => part === 'replication' || part === 'snapshots',
  answers: () => false,
  coverage: () => false,
  lab: () => false,
};

/** Whether a violation of `rule` at `atNs` can have caused the failure. */
export type CanExplain = (rule: RaftRuleName, atNs: number) => boolean;

export function explanationsOf({ name, evidence }: PropertyResult, facts: Facts): CanExplain {
  const [shown] = evidence;
  const failedNs = (shown && timesOf(shown, facts).at(-1)) ?? Infinity;
  return (rule, atNs) =>
    atNs <= failedNs && (rule === shown?.rule || possibleCauses[name]?.(raftRules[rule]) !== false);
}

/** Returns the times of the evidence in ascending order, including the responses to its operations. */
export function timesOf(evidence: Evidence, { history, operations }: Facts): number[] {
  const events = new Set(evidence.events);
  return [
    detailsOf(evidence)?.atNs,
    ...evidence.events.map((index) => history[index]?.time),
    ...operations.filter(({ invoke }) => events.has(invoke.index)).map(({ completion }) => completion?.time),
  ]
    .filter((time) => time !== undefined)
    .toSorted((a, b) => a - b);
}
