/** The mistake behind a failure, as far as it is known. */
import type { NodeId } from '../../formats/history/history.ts';
import type { Operation } from '../../formats/history/operations.ts';
import type { Cause } from '../../check/diagnosis/cause.ts';
import { attemptsOf, nodeOf } from '../../check/describe-operation.ts';
import type { Facts } from '../../check/facts/facts.ts';
import type { Deed, PropertyResult } from '../../check/property.ts';
import type { RaftRuleName } from '../../check/invariants/catalogue.ts';
import { didWrong } from './deeds/deeds.ts';
import type { Text } from './text.ts';

export interface NodeMistake {
  readonly rule: RaftRuleName;
  readonly node: NodeId | undefined;
  /** In one sentence; in English with its terms and entries, if they are known. */
  readonly says: Text;
  /** The act of the node, if its own lines or messages show it. */
  readonly deed: Deed | undefined;
  /** The answer that was the mistake. */
  readonly operation: Operation | undefined;
  readonly atNs: number | undefined;
}

export function mistakeIn(
  cause: Cause | undefined,
  core: readonly Operation[],
  facts: Facts,
  properties: readonly PropertyResult[],
): NodeMistake | undefined {
  if (cause === undefined) return undefined;
  const { rule, deed } = cause;
  const witness = deed === undefined ? witnessOf(rule, core, facts, properties) : undefined;
  const operation = answerBehind(cause, core) ?? witness?.operation;
  const node =
    deed?.node ?? witness?.node ?? (operation && rule !== 'retries-once' ? nodeOf(operation) : undefined);
  return {
    rule,
    node,
    says: { ...didWrong(rule, node), ...(deed && { en: deed.says }) },
    deed,
    operation,
    atNs: deed?.atNs ?? witness?.atNs,
  };
}

/** Rules that are broken by an answer to a client. */
function answerBehind({ rule, deed }: Cause, core: readonly Operation[]): Operation | undefined {
  switch (rule) {
    case 'reads-need-round':
    case 'reads-need-own-term':
    case 'reads-wait-for-applying':
      return core.findLast(
        (one) =>
          one.f === 'read' && one.outcome === 'ok' && (deed === undefined || nodeOf(one) === deed.node),
      );
    case 'answered-when-committed':
      return deed?.operation;
    case 'no-means-never':
      return core.find(({ outcome }) => outcome === 'fail') ?? deed?.operation;
    case 'retries-once':
      return core.find((operation) => attemptsOf(operation) !== undefined);
    default:
      return undefined;
  }
}

/** Rules that a single status shows to be broken. If two nodes contradict each other, either may be wrong. */
const seenOfOneNode: ReadonlySet<RaftRuleName> = new Set(['term-remembered', 'terms-grow']);

/** The evidence for the rule may show its node: by an answer to a client, or by a status. */
function witnessOf(
  rule: RaftRuleName,
  core: readonly Operation[],
  { history, operations }: Facts,
  properties: readonly PropertyResult[],
): { readonly node: NodeId; readonly atNs?: number; readonly operation?: Operation } | undefined {
  const property = properties.find(({ evidence }) => evidence.some((one) => one.rule === rule));
  const speaking = property?.evidence.filter((one) => one.rule === rule) ?? [];
  if (property?.name === 'quorum') {
    const alone = speaking.flatMap(({ events }) =>
      operations.filter(({ invoke }) => events.includes(invoke.index)),
    );
    const operation = alone.find((one) => core.includes(one)) ?? alone[0];
    return operation && { node: nodeOf(operation), operation };
  }
  const [evidence] = speaking;
  const events = (evidence?.events ?? []).flatMap((line) => history[line] ?? []);
  const statuses = events.flatMap((event) => (event.f === 'status' ? [event] : []));
  const last = statuses.at(-1);
  return last !== undefined && seenOfOneNode.has(rule) ? { node: last.node, atNs: last.time } : undefined;
}
