/** The reference node, a mutant or a variant in virtual time. */
import { forkSeed, seededRandom } from '@raft-lab/workloads';
import { withExpectedFailures } from '../../check/expected/compare-run.ts';
import type { ProbedProfile } from '../../conformance/fixture/node-profiles.ts';
import { CaseFixture } from '../../conformance/fixture/case-fixture.ts';
import { simulatedLimits, type PlanLimits } from '../../formats/plan/generate/plan-shape.ts';
import type { UnjudgedInfo } from '../../results/run-store/stored-run.ts';
import { flag, labCommand } from '../../support/lab-command.ts';
import { simulateScenario } from '../cluster/separate-clocks.ts';
import { changedNode } from '../reference/changed-node.ts';
import { simulatedSingleNode } from '../conformance.ts';
import { MessageTranslator } from '../reference/message-translator.ts';
import { ReferenceProgram } from '../reference/reference-program.ts';
import { generateSimRun, searchSetup, simDefaults } from '../sim-plan.ts';
import { simulateReference, type SimOutcome } from '../sim-run.ts';
import { generateConditions } from '../world/conditions.ts';
import { runWithProfile } from './separate-cases.ts';
import type { Reference, SimulationRequest, Simulator } from './simulator.ts';

const withSeparateClocks = {
  usesRpc: true,
  countsWork: true,
  // Only harm counts, as for any other node, so nothing watches the node's internal state.
  checksInvariants: false,
  // A follower would otherwise never need the snapshots of a scenario, which cover only a few entries.
  keptEntries: 0,
};

/** @throws LabError `usage` for an unknown mutant or variant */
export function referenceSimulator(program: Reference): Simulator {
  const mutant = changedNode(program);
  const open = simulatedSingleNode({ seed: 1, mutant });
  return {
    program,
    shrinkRunsMax: 100,
    planLimits: referencePlanLimits,
    async run(request) {
      const run = await runReference(program, request);
      return {
        ...run,
        logs: new Map(),
        judgement: withExpectedFailures(run.judgement, request.expected),
        explain: () =>
          Promise.resolve(request.mode.invariants === true ? invariantRunInfo(program, run) : {}),
      };
    },
    runClocked: (...run) =>
      simulateScenario((context) => new ReferenceProgram(context, { ...withSeparateClocks, mutant }), ...run),
    openCases(options) {
      let profile: ProbedProfile | undefined;
      return async (testCase) => {
        if (profile === undefined) {
          await using probing = new CaseFixture({ open });
          profile = await probing.profiles.standard(true);
        }
        await using fixture = new CaseFixture({ open });
        return await runWithProfile(fixture, profile, testCase, options);
      };
    },
  };
}

/** The reference node serves clients itself, so some seeds have enough load to leave requests open at each fault. */
const busyRate = 40;

export function referencePlanLimits(seed: number): PlanLimits {
  return {
    ...simulatedLimits,
    rate: seededRandom(forkSeed(seed, 'load')).chance(1 / 4) ? busyRate : undefined,
  };
}

async function runReference(
  program: Reference,
  { plan, signal, mode: { invariants }, expected }: SimulationRequest,
): Promise<SimOutcome> {
  const node = changedNode(program);
  if (invariants !== true) return simulateReference(node, searchSetup(plan), { stopsAtExit: true, signal });
  const capture = new MessageTranslator();
  const setup = { plan, conditions: generateConditions(plan.seed) };
  const run = await simulateReference(node, setup, {
    invariants: 'fail',
    signal,
    onCluster: (cluster) => cluster.onEvent((event, atNs) => capture.see(event, atNs)),
  });
  // This network reorders messages, so the capture is only good for display. A comparison with expected failures
  // would check it.
  if (expected !== undefined) return run;
  return {
    ...run,
    judgement: { ...run.judgement, facts: { ...run.judgement.facts, messages: capture.passed } },
  };
}

function invariantRunInfo(
  subject: Reference,
  { plan, digest }: SimOutcome,
): Pick<UnjudgedInfo, 'node' | 'notes' | 'playground'> {
  const name = changedNode(subject)?.name;
  const { seed } = plan;
  // The playground has no variants, and only the default plan of each seed.
  const isInPlayground =
    subject.variant === undefined &&
    JSON.stringify(plan) === JSON.stringify(generateSimRun({ ...simDefaults, seed }).plan);
  return {
    node: name === undefined ? 'reference-core' : `reference-core (${name})`,
    notes: [`Simulated in virtual time. The digest of all events is ${digest}.`],
    ...(isInPlayground && {
      playground: [labCommand, 'playground', ...flag('--mutant', name), `--seed ${seed}`].join(' '),
    }),
  };
}
