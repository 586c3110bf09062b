/** Why a run failed: the rule of Raft that was broken first, if it can be told. */
import type { Facts } from '../facts/facts.ts';
import type { Deed, PropertyResult } from '../property.ts';
import type { Breach } from '../invariants/breach.ts';
import { raftRuleNames, describeRule, type RaftRuleName } from '../invariants/catalogue.ts';
import { brokenByTraces } from './trace-breaches.ts';
import { breachOfEvidence } from './breach-of-evidence.ts';

export interface Cause {
  readonly rule: RaftRuleName;
  /** The broken rule with its place in the paper, after the node and its mistake if they are known. */
  readonly says: string;
  /** The lines that show it. */
  readonly proof: readonly string[];
  readonly deed?: Deed;
}

/** The number of lines that prove enough. */
const proofMax = 4;

/** @returns undefined if the cause is uncertain: a wrong hint is worse than none */
export function causeOf(facts: Facts, properties: readonly PropertyResult[]): Cause | undefined {
  const breaches = brokenByTraces(facts);
  const [first] = breaches ?? [];
  if (breaches !== undefined && first !== undefined) {
    const alike = breaches.filter(({ rule }) => rule === first.rule);
    const evidence = properties.find(({ verdict }) => verdict === 'fail')?.evidence[0];
    return event(breachOfEvidence(alike, evidence?.events ?? [], facts) ?? first);
  }
  const hint = hintFrom(properties);
  // By their lines, all have the same entries: so it is the states that differ.
  return breaches !== undefined && hint?.rule === 'committed-never-changes'
    ? hinted('equal-applied-hash')
    : hint;
}

/** Evidence from outside the nodes may name a rule, too. Causes come before consequences. */
export function hintFrom(properties: readonly PropertyResult[]): Cause | undefined {
  const hints = properties
    .filter(({ verdict }) => verdict === 'fail')
    .flatMap(({ evidence }) => evidence)
    .filter(({ rule }) => rule !== undefined);
  // Messages tell the order in which rules were broken: only the first of them can be the cause.
  const hintWithDeed = hints.find(({ deed }) => deed !== undefined);
  const possible = hints.filter((hint) => hint === hintWithDeed || hint.deed === undefined);
  const first = raftRuleNames.find((name) => possible.some(({ rule }) => rule === name));
  return first && hinted(first, possible.find(({ rule }) => rule === first)?.deed);
}

function hinted(rule: RaftRuleName, deed?: Deed): Cause {
  return { rule, says: describeRule(rule), proof: [], ...(deed && { deed }) };
}

function event(breach: Breach): Cause {
  const { rule, says, proof } = breach;
  return {
    rule,
    says: `${says} ${describeRule(rule)}`,
    proof: proof
      .slice(0, proofMax)
      .map(({ node, event: { at, line } }) => `${node}, line ${at}: ${JSON.stringify(line)}`),
    deed: deedOf(breach),
  };
}

/** The last line of the node is the one that breaks the rule, unless an answer to a client does. */
function deedOf({ node, says, operation, proof }: Breach): Deed {
  const last = proof.findLast((witness) => witness.node === node)?.event;
  if (last === undefined) return { node, says, operation };
  const vote = proof.find(({ event }) => event !== last && event.line.raft === 'vote');
  return {
    ...{ node, says, operation, atNs: last.timeNs, line: last.line },
    ...(last.line.raft === 'vote' &&
      vote && { vote: { node: vote.node, atNs: vote.event.timeNs, line: vote.event.line } }),
  };
}
