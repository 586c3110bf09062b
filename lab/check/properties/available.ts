/**
 * An undisturbed majority serves, after the time that an election may take. Judged only if Raft promises it
 * (`facts/majorities.ts`) and every node of the majority was asked, since one node may refuse a request that
 * another serves.
 */
import { conclude } from '../../support/check-outcome.ts';
import type { NodeId } from '../../formats/history/history.ts';
import type { Operation } from '../../formats/history/operations.ts';
import { describeResult, lastLineOf, requestTargets } from '../describe-operation.ts';
import type { Facts } from '../facts/facts.ts';
import type { Span } from '../facts/periods.ts';
import { servingStretches, type Serving } from '../facts/majorities.ts';
import {
  allOf,
  late,
  notApplicable,
  property,
  type Check,
  type Evidence,
  type Finding,
} from '../property.ts';
import { voterSetUnknown } from './skips.ts';
import { counted, listed, nsPerMs, seconds } from '../words.ts';

const leastGraceMs = 5_000;
const electionsInGrace = 10;

const kinds = ['read', 'write or compare-and-set'] as const;

/** A stretch in which a majority had to serve, with the operations of one kind. */
interface Service {
  readonly kind: (typeof kinds)[number];
  readonly stretch: Serving;
  readonly operations: readonly Operation[];
  /** Whether operations succeeded throughout the stretch, with no gap longer than the grace. */
  readonly isServed: boolean;
  /** Times longer than the grace without one served operation. */
  readonly silences: readonly Span[];
}

export const available = property('available', 'liveness', (facts) => {
  if (facts.plan.othersChangeVoters === true) return notApplicable(voterSetUnknown);
  const graceNs = graceMs(facts) * nsPerMs;
  const services = servicesIn(facts, graceNs);
  const unasked = {
    reason: `no undisturbed majority was asked for longer than ${seconds(graceNs)}, which is what an election may take`,
    remedy: 'Run longer, or leave that much time between two faults of the plan.',
  };
  const checkOf = (kind: Service['kind'], unit: string): Check => {
    const ofKind = services.filter((service) => service.kind === kind);
    return {
      findings: ofKind.flatMap((service) => findingsOn(facts, service, graceNs)),
      ...conclude({ [unit]: ofKind.filter(({ isServed }) => isServed).length }, unasked),
    };
  };
  const served = [...new Set(services.filter(({ isServed }) => isServed).map(({ stretch }) => stretch))];
  const servedNs = served.reduce((sum, { fromNs, toNs }) => sum + toNs - fromNs, 0);
  return {
    ...allOf(
      { reads: checkOf(kinds[0], 'read intervals'), writes: checkOf(kinds[1], 'write intervals') },
      unasked,
    ),
    skipKind: services.length === 0 ? 'not-applicable' : 'not-checked',
    holds: `Undisturbed majorities served through ${served.length === 1 ? 'one stretch' : `${served.length} stretches`} longer than ${seconds(graceNs)}, ${seconds(servedNs)} in all.`,
  };
});

/** Whether a majority that has to serve has served nothing for too long, up to the end of the history. */
export function isStuck(facts: Facts): boolean {
  if (facts.plan.othersChangeVoters === true) return false;
  const graceNs = graceMs(facts) * nsPerMs;
  const now = servicesIn(facts, graceNs)
    .map((service) => ({
      ...service,
      silences: service.silences.filter(({ toNs }) => toNs >= facts.endNs),
    }))
    .filter(({ silences }) => silences.length > 0);
  return (
    now.length === kinds.length &&
    now.every((service) => findingsOn(facts, service, graceNs).every(({ verdict }) => verdict === 'fail'))
  );
}

function servicesIn(facts: Facts, graceNs: number): Service[] {
  const stretches = servingStretches(facts).filter(({ fromNs, toNs }) => toNs - fromNs > graceNs);
  return stretches.flatMap((stretch) => {
    const through = facts.operations.filter(
      ({ startNs, endNs }) => startNs <= stretch.toNs && endNs >= stretch.fromNs,
    );
    return kinds.map((kind) => {
      const operations = through.filter(({ f }) => (f === 'read') === (kind === 'read'));
      const served = servedTimes(operations, stretch);
      const gaps = silencesOf(stretch, served, graceNs);
      const silences = gaps.filter((gap) => everyVoterAsked(stretch, gap, operations, graceNs));
      return { kind, stretch, operations, isServed: gaps.length === 0, silences };
    });
  });
}

function findingsOn(facts: Facts, service: Service, graceNs: number): Finding[] {
  return service.silences.map((silence) =>
    late(facts, silence, graceNs, evidenceOf(service, silence, graceNs)),
  );
}

function graceMs({ plan }: Facts): number {
  return Math.max(leastGraceMs, electionsInGrace * plan.electionMs[1], plan.recoverWithinMs);
}

function servedTimes(operations: readonly Operation[], { nodes, fromNs, toNs }: Serving): number[] {
  return operations
    .filter(({ completion }) => completion?.type === 'ok' && nodes.includes(completion.node))
    .map(({ endNs }) => endNs)
    .filter((endNs) => endNs >= fromNs && endNs <= toNs)
    .toSorted((a, b) => a - b);
}

/** The times without one served operation that are longer than the grace. */
function silencesOf(stretch: Span, served: readonly number[], graceNs: number): Span[] {
  return [...served, stretch.toNs]
    .map((toNs, at) => ({ fromNs: served[at - 1] ?? stretch.fromNs, toNs }))
    .filter(({ fromNs, toNs }) => toNs - fromNs > graceNs);
}

/** Whether each voter was asked late enough to lead by then, and early enough to answer. */
function everyVoterAsked(
  { voters }: Serving,
  silence: Span,
  operations: readonly Operation[],
  graceNs: number,
): boolean {
  const fromNs = silence.fromNs + graceNs / 2;
  const toNs = Math.max(silence.fromNs + graceNs, silence.toNs - graceNs / 2);
  const targets = new Set<NodeId>(
    operations
      .flatMap(requestTargets)
      .filter(({ time }) => time >= fromNs && time <= toNs)
      .map(({ node }) => node),
  );
  return voters.every((node) => targets.has(node));
}

function evidenceOf(
  { kind, stretch, operations }: Service,
  { fromNs, toNs }: Span,
  graceNs: number,
): Evidence {
  const attempts = operations.filter(({ startNs }) => startNs >= fromNs && startNs <= toNs);
  const nodes = listed(stretch.nodes);
  return {
    summary:
      `Expected ${nodes}, a majority that was connected, running and undisturbed from ${seconds(stretch.fromNs)} to ${seconds(stretch.toNs)}, ` +
      `to serve within ${seconds(graceNs)}, but no ${kind} was served by ${nodes} from ${seconds(fromNs)} to ${seconds(toNs)}.`,
    events: attempts.slice(-3).map(lastLineOf),
    details: counted(attempts.map((operation) => `${operation.invoke.node}: ${describeResult(operation)}`)),
  };
}
