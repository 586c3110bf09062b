/**
 * Every check, in the order of trying. Later checks need the earlier ones, and the last ones disturb the
 * cluster.
 */
import type { Feature } from '../../formats/history/features.ts';
import type { Check } from './check.ts';
import { callsAreAnswered } from './checks/calls.ts';
import { clusterCallChecks, newVotersCatchUp } from './checks/cluster-calls.ts';
import { connectionChecks } from './checks/connections.ts';
import { contentTypeChecks, errorChecks } from './checks/errors.ts';
import { followerChecks } from './checks/followers.ts';
import { idempotencyChecks } from './checks/idempotency.ts';
import { keyChecks } from './checks/keys.ts';
import { casChecks, registerChecks } from './checks/registers.ts';
import { restartChecks } from './checks/restarts.ts';
import { nodesElectOne, nodesStart } from './checks/start.ts';
import { statusChecks, statusNeverGoesBack } from './checks/status.ts';
import { traceChecks } from './checks/trace.ts';
import { valueChecks } from './checks/values.ts';

export const catalogue: readonly Check[] = [
  nodesStart,
  ...statusChecks,
  nodesElectOne,
  ...registerChecks,
  ...casChecks,
  ...valueChecks,
  ...keyChecks,
  ...errorChecks,
  ...followerChecks,
  ...connectionChecks,
  ...idempotencyChecks,
  ...clusterCallChecks,
  newVotersCatchUp,
  ...restartChecks,
  callsAreAnswered,
  ...traceChecks,
  ...contentTypeChecks,
  statusNeverGoesBack,
];

/** They help the author of a node, and neither earn nor cost any points. */
const worthNothing: readonly (Feature | undefined)[] = ['trace', 'rpc'];

/** The sections of `docs/contract.md` with checks that can earn points. */
export const contractSections: readonly string[] = [
  ...new Set(
    catalogue.filter(({ feature }) => !worthNothing.includes(feature)).map(({ section }) => section),
  ),
];

export function checksIn(sections: readonly string[]): readonly Check[] {
  return catalogue.filter(({ section }) => sections.includes(section));
}

/** The checks for a system with an API of its own: all but those of the form of calls and answers. */
export const checksOfSystems: readonly Check[] = checksIn([
  ...['readiness', 'status', 'promises', 'registers', 'compare-and-set', 'reading', 'outcomes'],
  ...['asking-a-node-that-does-not-lead', 'leadership-transfer', 'ends', 'the-cluster-as-a-whole'],
]);
