/** Identifies the node and the action that caused a failure, as far as the evidence shows them. */
import type { NodeId } from '../../formats/history/history.ts';
import type { Operation } from '../../formats/history/operations.ts';
import type { Violation } from '../../check/invariants/violation.ts';
import { detailsOf, type Cause, type ViolationDetails } from '../../check/violation-formats.ts';
import { attemptsOf, nodeOf } from '../../check/describe-operation.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { PropertyResult } from '../../check/property.ts';
import { raftRules, type RaftRuleName } from '../../check/rules/rules.ts';
import { describeViolationOf } from './describe-rule.ts';
import type { Text } from './text.ts';

/**
 * The violated Raft rule, with the node, time and action if the evidence shows them. `operation` is set if
 * the violation was a response to a client.
 */
export interface LocatedViolation extends Partial<Pick<Violation, 'node' | 'atNs' | 'operation'>> {
  readonly rule: RaftRuleName;
  readonly details?: ViolationDetails;
}

export function locateViolation(
  cause: Cause | undefined,
  core: readonly Operation[],
  facts: Facts,
  properties: readonly PropertyResult[],
): LocatedViolation | undefined {
  if (cause === undefined) return undefined;
  const { rule } = cause;
  const details = detailsOf(cause);
  const witness = details === undefined ? witnessOf(rule, core, facts, properties) : undefined;
  const operation = violatingOperation(cause, core) ?? witness?.operation;
  const node =
    details?.node ?? witness?.node ?? (operation && rule !== 'retries-once' ? nodeOf(operation) : undefined);
  const atNs = details?.atNs ?? witness?.atNs;
  return {
    rule,
    ...(details && { details }),
    ...(operation && { operation }),
    ...(node !== undefined && { node }),
    ...(atNs !== undefined && { atNs }),
  };
}

/** Describes the violation in one sentence. The English text includes the terms and log indexes, if they are known. */
export function explainViolation({ rule, node, details }: LocatedViolation): Text {
  return { ...describeViolationOf(rule, node), ...(details && { en: details.says }) };
}

/**
 * Returns the client operation whose response violated the rule, or undefined if the rule is not about client
 * responses.
 */
function violatingOperation(cause: Cause, core: readonly Operation[]): Operation | undefined {
  const details = detailsOf(cause);
  const operation = details?.operation;
  switch (cause.rule) {
    case 'reads-need-round':
    case 'reads-need-own-term':
    case 'reads-wait-for-applying':
      return core.findLast(
        (candidate) =>
          candidate.f === 'read' &&
          candidate.outcome === 'ok' &&
          (details === undefined || nodeOf(candidate) === details.node),
      );
    case 'answered-when-committed':
      return operation;
    case 'no-means-never':
      return core.find(({ outcome }) => outcome === 'fail') ?? operation;
    case 'retries-once':
      return core.find((candidate) => attemptsOf(candidate) !== undefined);
    default:
      return undefined;
  }
}

/**
 * Returns the node that violated `rule`, if the evidence includes a client response or a status that
 * identifies it.
 */
function witnessOf(
  rule: RaftRuleName,
  core: readonly Operation[],
  { history, operations }: Facts,
  properties: readonly PropertyResult[],
): { readonly node: NodeId; readonly atNs?: number; readonly operation?: Operation } | undefined {
  const property = properties.find(({ evidence }) => evidence.some((item) => item.rule === rule));
  const relevant = property?.evidence.filter((item) => item.rule === rule) ?? [];
  if (property?.name === 'quorum') {
    const involved = relevant.flatMap(({ events }) =>
      operations.filter(({ invoke }) => events.includes(invoke.index)),
    );
    const operation = involved.find((candidate) => core.includes(candidate)) ?? involved[0];
    return operation && { node: nodeOf(operation), operation };
  }
  const [evidence] = relevant;
  const events = (evidence?.events ?? []).flatMap((line) => history[line] ?? []);
  const statuses = events.flatMap((event) => (event.f === 'status' ? [event] : []));
  const last = statuses.at(-1);
  const namesNode = raftRules[rule].showsInOwnStatuses === true || property?.concern === 'liveness';
  return last !== undefined && namesNode ? { node: last.node, atNs: last.time } : undefined;
}
