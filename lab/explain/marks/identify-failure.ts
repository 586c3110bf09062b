/** Selects the event that best explains a failed run of a student's code. */
import { isFailure } from '../../check/check-result.ts';
import type { NodeId } from '../../formats/history/history.ts';
import { repeatedAppend, type RepeatedAppend } from '../../check/diagnosis/repeated-append.ts';
import { failureToExplain } from '../story/build-story.ts';
import { isRaftRule, type RaftRuleName } from '../../check/rules/rules.ts';
import type { Judgement } from '../../check/verdict.ts';
import type { ProgramRun, Crash, Deadlock } from '../../formats/recording/program-run.ts';
import { detailsOf } from '../../check/violation-formats.ts';

export type JudgedProgramRun = ProgramRun & { readonly judgement: Judgement };

/** A message or a response to a client that broke a rule. */
export interface RuleViolation {
  readonly node: NodeId;
  readonly atNs: number;
  readonly rule: RaftRuleName;
}

/** `signature` is equal for two runs that fail in the same way. It contains no times, terms or indexes. */
export type IdentifiedFailure = { readonly signature: string } & (
  | ({ readonly kind: 'violation' } & RuleViolation)
  | ({ readonly kind: 'crash' } & Crash)
  | ({ readonly kind: 'deadlock' } & Deadlock)
  | ({ readonly kind: 'repeated-append' } & RepeatedAppend)
  /** `rule` is set if the evidence names one, but no message that broke it. */
  | {
      readonly kind: 'property';
      readonly node: undefined;
      readonly atNs: number;
      readonly rule?: RaftRuleName | undefined;
    }
);

/** Returns undefined if the run did not fail. Needs no recorded stacks. */
export function identifyFailure({
  judgement,
  crashes,
  deadlocks,
  messages,
}: JudgedProgramRun): IdentifiedFailure | undefined {
  const { verdict, exitCode, cause, properties, facts } = judgement;
  if (verdict !== 'fail') return undefined;
  const failed = properties.filter(isFailure);
  const evidence = failed.flatMap((property) => property.evidence);
  const located = [cause, ...evidence].find((each) => detailsOf(each) !== undefined);
  const rule = located?.rule;
  const details = detailsOf(located);
  if (rule !== undefined && details?.atNs !== undefined)
    return { kind: 'violation', signature: rule, rule, node: details.node, atNs: details.atNs };
  const [crash] = crashes;
  if (crash !== undefined)
    return { kind: 'crash', signature: crash.message.replaceAll(/-?\d+/g, 'N'), ...crash };
  // A deadlock or a repeated append explains only why the cluster stopped serving.
  const [deadlock] = deadlocks.toSorted((a, b) => a.atNs - b.atNs);
  const isLiveness = exitCode === 2;
  if (isLiveness && deadlock !== undefined)
    return { kind: 'deadlock', signature: `deadlock ${deadlock.lockedAt?.line}`, ...deadlock };
  const repeated = isLiveness
    ? repeatedAppend({ ...facts, messages }, failureToExplain(properties)?.evidence[0])
    : undefined;
  if (repeated !== undefined) return { kind: 'repeated-append', signature: 'repeated append', ...repeated };
  const atNs = facts.history[evidence[0]?.events.at(-1) ?? -1]?.time ?? facts.endNs;
  const named = isLiveness
    ? undefined
    : [cause, ...evidence].map((each) => each?.rule).find((name) => name !== undefined && isRaftRule(name));
  return { kind: 'property', signature: failed[0]?.name ?? '', node: undefined, atNs, rule: named };
}
