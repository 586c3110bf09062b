/** Runs API checks on a guest, and finds the source line at which a failure shows. */
import type { ApiCheck } from '../../../conformance/api/check.ts';
import { nodesElectLeader } from '../../../conformance/api/checks/start.ts';
import type { ApiFailure } from '../../../conformance/api/api-result.ts';
import type { SourceLocation } from '../../../formats/source-location.ts';
import type { GuestProgram } from '../guest/guest.ts';
import type { SourceTrace } from '../../../formats/recording/program-run.ts';
import { examineGuest, type ExaminedGuest } from './examine-guest.ts';
import { sourcesOf, type Sources } from '../../../explain/marks/source-lines.ts';
import { withLeads } from '../../../explain/marks/stack-leads.ts';
import { locationOf, type SourceAction } from '../../../explain/marks/action.ts';
import { furthestLine, lastClientRequest } from '../../../explain/marks/furthest-line.ts';
import { crashActions } from '../../../explain/marks/locate-failure.ts';
import { locate } from '../../../explain/marks/locate.ts';
import { actionOf, changeBehind, changesOf, firstOf } from '../../../explain/marks/state-changes.ts';

/** @throws SimulationError */
export async function examineAndLocate(
  program: GuestProgram,
  checks: readonly ApiCheck[],
  signal: AbortSignal,
): Promise<Omit<ExaminedGuest, 'trace'>> {
  const { trace: _, ...examined } = await examineGuest(program, checks, signal);
  const failed = examined.results.at(-1);
  if (failed?.outcome !== 'failed') return examined;
  const { results, trace } = await examineGuest(program, checks, signal, { recordsStacks: true });
  const again = results.at(-1);
  if (again?.outcome !== 'failed' || again.name !== failed.name) return examined;
  const located = locate(program, trace, {}, () => byNames(again, trace, sourcesOf(program.sources)));
  return { ...examined, results: examined.results.with(-1, { ...failed, ...located }) };
}

function byNames(
  { name, evidence: [{ exchanges }] }: ApiFailure,
  trace: SourceTrace,
  sources: Sources,
): SourceLocation | undefined {
  const on = (node: string, find: (own: SourceTrace) => SourceAction[]): SourceLocation | undefined => {
    const isOwn = (event: { readonly node: string }): boolean => event.node === node;
    const steps = trace.steps.filter(isOwn);
    const [action] = find({ ...trace, steps, reached: trace.reached?.filter(isOwn) });
    return action && withLeads(locationOf(action, node, sources), action, steps, sources);
  };
  const [crash] = trace.crashes;
  if (crash !== undefined) return on(crash.node, (own) => crashActions(crash, own, sources));
  if (name === nodesElectLeader.name) {
    const roles = changesOf('role', trace.steps);
    const last = roles.at(-1);
    if (last !== undefined && roles.some(({ to }) => /leader/i.test(to)))
      return on(last.step.node, () => actionOf(last, `became a ${last.to.toLowerCase()}`));
    // Of several nodes, the first to campaign has usually got furthest.
    const node = (roles[0]?.step ?? trace.reached?.at(-1))?.node;
    return node === undefined ? undefined : on(node, (own) => furthestLine(withoutHandlers(own)));
  }
  const last = exchanges.findLast(
    ({ request: { path, method } }) => path.startsWith('/registers/') || method === 'PUT',
  );
  if (last === undefined) return undefined;
  return on(last.node, (own) =>
    firstOf(changeBehind('log-remembered', own.steps, sources), lastClientRequest(own, sources)),
  );
}

/** A node that votes for others gets no closer to leading. */
function withoutHandlers(trace: SourceTrace): SourceTrace {
  const handling = new Set(trace.steps.flatMap(({ request, atNs }) => (request === undefined ? [] : atNs)));
  return { ...trace, reached: trace.reached?.filter(({ atNs }) => !handling.has(atNs)) };
}
