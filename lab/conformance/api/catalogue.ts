/**
 * All checks, in the order in which they run. Later checks rely on the behaviour that earlier ones verify,
 * and the checks that kill nodes come near the end.
 */
import type { Feature } from '../../formats/plan/features.ts';
import type { ApiCheck } from './check.ts';
import { rpcCheck } from './checks/rpc.ts';
import { adminChecks, newVotersCatchUp } from './checks/admin.ts';
import { connectionChecks } from './checks/connections.ts';
import { contentTypeChecks, errorChecks } from './checks/errors.ts';
import { followerChecks } from './checks/followers.ts';
import { idempotencyChecks } from './checks/idempotency.ts';
import { keyChecks } from './checks/keys.ts';
import { casChecks, registerChecks } from './checks/registers.ts';
import { restartChecks } from './checks/restarts.ts';
import { nodesElectLeader, nodesStart } from './checks/start.ts';
import { monotonicChecks, statusChecks } from './checks/status.ts';
import { traceChecks } from './checks/trace.ts';
import { valueChecks } from './checks/values.ts';

export const catalogue: readonly ApiCheck[] = [
  nodesStart,
  ...statusChecks,
  nodesElectLeader,
  ...registerChecks,
  ...casChecks,
  ...valueChecks,
  ...keyChecks,
  ...errorChecks,
  ...followerChecks,
  ...connectionChecks,
  ...idempotencyChecks,
  ...adminChecks,
  newVotersCatchUp,
  ...restartChecks,
  rpcCheck,
  ...traceChecks,
  ...contentTypeChecks,
  ...monotonicChecks,
];

/** The checks of these optional features help with debugging, but do not affect a student's grade. */
const ungradedFeatures: readonly (Feature | undefined)[] = ['trace', 'rpc'];

/** The sections of `docs/reference/contract.md` that have at least one check that counts towards a grade. */
export const contractSections: readonly string[] = [
  ...new Set(
    catalogue.filter(({ feature }) => !ungradedFeatures.includes(feature)).map(({ section }) => section),
  ),
];

export function checksIn(sections: readonly string[]): readonly ApiCheck[] {
  return catalogue.filter(({ section }) => sections.includes(section));
}

/**
 * The checks for a system with its own client API, which the lab tests through an adapter. Checks of the HTTP
 * request and response format do not apply to such a system.
 */
export const checksOfSystems: readonly ApiCheck[] = checksIn([
  ...['readiness', 'status', 'promises', 'registers', 'compare-and-set', 'reading', 'outcomes'],
  ...['asking-a-node-that-does-not-lead', 'leadership-transfer', 'ends', 'the-cluster-as-a-whole'],
]);

/** @param names those of checks, or of sections of the contract */
export function checksNamed(names: readonly string[]): ApiCheck[] {
  return catalogue.filter(({ name, section }) => names.includes(name) || names.includes(section));
}
