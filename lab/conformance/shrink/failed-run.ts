/** The part of a judged run from which a small test can be made. */
import type { NodeId } from '../../formats/history/history.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import type { Judgement } from '../../check/verdict.ts';
import { exchangesOf, type HeardCall } from './heard-calls.ts';

export interface FailedRun {
  readonly facts: Facts;
  readonly exchanges: readonly HeardCall[];
  /** The rule that was broken, if the evidence names one. */
  readonly rule: RaftRuleName | undefined;
  /** When the mistake showed. */
  readonly untilNs: number;
  /** The operations that prove it, by the index of their invocation. */
  readonly proof: ReadonlySet<number>;
  /** The nodes that the evidence names, the most suspicious first. */
  readonly suspects: readonly NodeId[];
}

/** @returns the run, or why no small test can be made of it */
export function failedRun({ properties, facts }: Judgement): FailedRun | string {
  const allFailed = properties.filter(({ verdict, concern }) => verdict === 'fail' && concern !== 'lab');
  // The mistake of a known node leads there sooner than its consequences.
  const failed = allFailed.find(({ evidence }) => evidence[0]?.deed !== undefined) ?? allFailed[0];
  if (failed === undefined) return 'the run did not fail';
  if (facts.messages === undefined || facts.messages.length === 0)
    return 'the lab has not read the messages of its nodes (docs/rpc.md)';
  const [evidence] = failed.evidence;
  const lines = (evidence?.events ?? []).flatMap((index) => facts.history[index] ?? []);
  const { deed } = evidence ?? {};
  const lastNs = Math.max(...lines.map(({ time }) => time));
  return {
    facts,
    exchanges: exchangesOf(facts.messages),
    rule: evidence?.rule,
    untilNs: deed?.atNs ?? (lines.length === 0 ? Infinity : lastNs),
    proof: new Set(failed.name === 'linearizable' ? evidence?.events : []),
    suspects: [
      ...(deed === undefined ? [] : [deed.node]),
      ...lines.flatMap((line) => ('node' in line ? [line.node] : [])).toReversed(),
    ],
  };
}
