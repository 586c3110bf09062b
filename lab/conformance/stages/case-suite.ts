/** The test cases as a suite, with the stages `conformance` and `crash-points`. */
import { unsupportedFaultsOf } from '../../adapters/load-adapter.ts';
import { savedReproducerFile } from '../../stages/saved-failures.ts';
import type { StageName } from '../../stages/stage-names.ts';
import type { StageContext } from '../../stages/stage.ts';
import type { OpenSuite, SuiteCall, SuiteTests } from '../../stages/suite.ts';
import { ownCodeSimulator, type Testbed } from '../../stages/testbed/testbed.ts';
import type { Skip } from '../../support/check-outcome.ts';
import { allCases, knownCases, selectCases } from '../cases/all-cases.ts';
import type { TestCase } from '../harness/test-case.ts';
import { skippedCase } from '../fixture/case-result.ts';
import type { CaseSimulator } from './case-simulator.ts';
import { concludeCases } from './conformance-stage.ts';
import type { CaseRun } from './evidence.ts';
import { requireFakePeers, runCases } from './run-cases.ts';

export const testCases: SuiteTests<CaseSimulator> = {
  select: (_, names) => ({ names, stages: [...new Set(casesSelectedBy(names).map(stageOf))] }),
  open,
};

/**
 * @param names those of test cases, rules or sections of the paper
 * @throws LabError `usage` if a name selects nothing
 */
export function casesSelectedBy(names: readonly string[]): TestCase[] {
  const selected = names.flatMap(selectCases);
  return knownCases.filter((testCase) => selected.includes(testCase));
}

function stageOf({ crashPlan }: TestCase): StageName {
  return crashPlan === undefined ? 'conformance' : 'crash-points';
}

/** The stages of a group share one pool of nodes. */
function open({ testbed, names, group, started }: SuiteCall<CaseSimulator>): OpenSuite {
  const usual = ownCodeSimulator(testbed) === undefined ? allCases : knownCases;
  const byStage = Map.groupBy(names === undefined ? usual : casesSelectedBy(names), stageOf);
  const pooled = group.flatMap((stage) => byStage.get(stage) ?? []);
  let pool: Promise<CaseRun> | undefined;
  return {
    async run(name, context) {
      if (pool !== undefined) context.onProgress?.('counted with the test cases above');
      pool ??= (names === undefined ? runPromisedCases : runCases)(testbed, context, pooled).finally(
        () => testbed.noFakePeers === undefined && started.promise,
      );
      const run = await pool;
      if (names !== undefined) requireFakePeers(run);
      const files = {
        folder: `${context.out}/${name}`,
        reproducerFile: savedReproducerFile(context.out, name),
      };
      return concludeCases(testbed, context, { ...files, name, cases: byStage.get(name) ?? [] }, run);
    },
  };
}

const noPowerCuts: Skip = {
  reason: 'this system does not guarantee that writes survive a power cut',
  remedy: 'To run these test cases anyway, name them with --only.',
};

/** Skips the test cases with power cuts, if the adapter says that its system need not survive them. */
async function runPromisedCases(
  testbed: Testbed<CaseSimulator>,
  context: StageContext,
  cases: readonly TestCase[],
): Promise<CaseRun> {
  const isExempt = (await unsupportedFaultsOf(testbed.node.spec.adapter)).includes('power-cut');
  const leftOut = cases.filter(({ cluster }) => isExempt && cluster?.powerCuts === true);
  const run = await runCases(
    testbed,
    context,
    cases.filter((testCase) => !leftOut.includes(testCase)),
  );
  if (run.obstacle !== undefined) return run;
  const skips = leftOut.map((testCase) => skippedCase(testCase, 'feature', noPowerCuts));
  return { ...run, results: [...run.results, ...skips] };
}
