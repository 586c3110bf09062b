/** A starter, or any other node that implements docs/reference/simulation-protocol.md, in virtual time. */
import { simulatedStarterFaults } from '../../../scenario/fault-traits.ts';
import { simulatedLimits, type PlanLimits } from '../../../formats/plan/generate/plan-shape.ts';
import { simulateScenario } from '../../../sim/cluster/separate-clocks.ts';
import { findForbiddenCall } from '../guest/forbidden-calls.ts';
import type { GuestProgram } from '../guest/guest.ts';
import { describeUnboundCallback, describeUnreadField } from '../guest/source-hints.ts';
import { guestNodes } from '../program/program-cluster.ts';
import { examineAndLocate } from './locate-api.ts';
import { locateCaseFailure } from './locate-case.ts';
import { programCases } from './program-cases.ts';
import { requireDeterministic } from './examine-guest.ts';
import { nondeterminism, requireWithinLimits } from '../program/guest-errors.ts';
import { simulateProgram } from '../program/simulate-program.ts';
import { requireWithinLimitsOrRecord } from './recorded-limit.ts';
import type { Simulator } from '../../../sim/simulator/simulator.ts';
import { runOptionsOf, traceableRun } from './traceable-run.ts';

export const guestPlanLimits: PlanLimits = {
  ...simulatedLimits,
  kinds: simulatedLimits.kinds.filter((kind) => kind !== 'transfer'),
  duplicates: false,
};

/** @param findsLines whether a failed test case is repeated with stacks, to find its source line */
export function guestSimulator(
  program: GuestProgram,
  { findsLines = true, isStarter = false } = {},
): Simulator {
  const { sources } = program;
  const [call] = sources.flatMap((file) => findForbiddenCall(file) ?? []);
  let determinism: Promise<void> | undefined;
  return {
    program,
    sources,
    forbiddenCall: call && `${call.file}:${call.line}: ${call.problem}`,
    ...(isStarter && { planFaults: simulatedStarterFaults }),
    shrinkRunsMax: 50,
    shrinkWorkMax: 8e7,
    planLimits: () => guestPlanLimits,
    run: (request) => traceableRun(program, request),
    runClocked: (...run) => simulateScenario(guestNodes(program), ...run),
    openCases: ({ signal, unfinished }) =>
      programCases(program, signal, findsLines ? locateCaseFailure : undefined, unfinished),
    examine: (checks, signal) => examineAndLocate(program, checks, signal),
    async requireValid(run, request, digest = run.digest) {
      const traced = { ...runOptionsOf(request), recordsStacks: true };
      const replay = async () => (await simulateProgram(program, traced)).events;
      // After a violation, even correct code may retry for ever. The violation is then the finding.
      const isConsequence =
        (run.limit?.kind === 'messages' || run.limit?.kind === 'run-work') && run.judgement.exitCode === 1;
      const test = {
        name: `seed ${request.plan.seed}`,
        progress: `after ${((run.limit?.atNs ?? 0) / 1e9).toFixed(1)} s of virtual time`,
      };
      if (!isConsequence) await requireWithinLimitsOrRecord(program, run.limit, test, replay);
      if (digest !== run.digest) throw await nondeterminism(program, replay);
    },
    requireWithinLimits: (limit, scenario) =>
      requireWithinLimits(program, limit, { name: `the scenario ${scenario}` }),
    requireDeterministic: () => (determinism ??= requireDeterministic(program)),
    sourceHint: () => describeUnboundCallback(sources) ?? describeUnreadField(sources),
  };
}
