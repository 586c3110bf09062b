/** Runs a test of a rubric through the stages, for both `verify --rubric` and `grade`. */
import { isRaftRule } from '../../../check/rules/rules.ts';
import { catalogue } from '../../../conformance/api/catalogue.ts';
import { aimedStage } from '../../../sim/stages/aimed-stage.ts';
import { counterexampleStage } from '../../../sim/stages/counterexample-stage.ts';
import { testsNamed } from '../../../sim/stages/select-tests.ts';
import { realScenarioStage } from '../../../sim/stages/real-scenario-stage.ts';
import { steppedTestbed, type SimTestbed } from '../../../sim/stages/sim-testbed.ts';
import type { StageResult } from '../../../stages/result.ts';
import type { Search } from '../../../stages/search/search.ts';
import type { SelectedPlan } from '../../../stages/selection/selected-plan.ts';
import type { StageContext } from '../../../stages/stage.ts';
import { simulatorIn } from '../../../stages/testbed/testbed.ts';
import {
  selectionStage,
  type SelectionEvidence,
  type SelectionOptions,
} from '../../stages/selection-stage.ts';
import { casesNamed, selectionOf, type Selection } from '../../stages/selection.ts';
import { contractOutcome } from '../work/contract-outcome.ts';
import { aimedOutcome, counterexampleOutcome } from '../work/counterexample-outcome.ts';
import type { JobOutcome } from '../work/job-outcome.ts';
import { planOutcome } from '../work/plan-outcome.ts';
import { rulesOutcome } from '../work/rules-outcome.ts';
import { searchOutcome } from '../work/search-outcome.ts';
import type { StageTest } from './rubric-test.ts';

/** What an entry point chooses: where reports go, and how much is done about a failure. It selects no test. */
export interface TestOptions extends Omit<SelectionOptions, 'features'> {
  readonly search?: Pick<Search, 'folder' | 'replay' | 'shrink' | 'kindOf'>;
  readonly run?: Pick<SelectedPlan, 'name' | 'checkName' | 'fixed' | 'realPlan'>;
}

export interface TestRun {
  /** What `verify` shows. */
  readonly stage: StageResult;
  /** What `grade` scores, and what the rest of the list depends on. */
  readonly outcome: JobOutcome;
  readonly evidence?: SelectionEvidence;
}

/** About twice what a typical solution needs. A wasteful one gets fewer seeds. */
const workPerSeed = 1e8;

const onlyVirtual = { reason: 'feedback comes only from virtual time', remedy: 'Run it with verify --only.' };
const onlyReal = { reason: "the API checks also test the node's HTTP server", remedy: '' };

export async function runTest(
  testbed: SimTestbed,
  context: StageContext,
  test: StageTest,
  { search, run, ...options }: TestOptions,
): Promise<TestRun> {
  const select = (hosts: Partial<SimTestbed>, selection: Partial<Selection>) =>
    selectionStage({ ...testbed, ...hosts })(context, selectionOf(selection), {
      ...options,
      ...(test.kind === 'rules' && { features: test.features }),
    });
  switch (test.kind) {
    case 'counterexamples': {
      const [tests, real] = [testsNamed(test.tests), test.isStepped && steppedTestbed(testbed)];
      const stage = await (real
        ? realScenarioStage(real, context, tests)
        : counterexampleStage(testbed, context, tests));
      return { stage, outcome: counterexampleOutcome(stage, testbed, context) };
    }
    case 'aimed': {
      const stage = await aimedStage(testbed, context, test.aim);
      return { stage, outcome: aimedOutcome(stage, context) };
    }
    case 'contract': {
      const api = catalogue.filter(({ name }) => test.checks.includes(name));
      const stage = await select({ virtual: onlyReal }, { api });
      return { stage, outcome: contractOutcome(ran(stage.evidence.api)) };
    }
    case 'rules': {
      const cases = casesNamed(test.cases);
      const hosts = test.isFeedback && simulatorIn(testbed) !== undefined ? { real: onlyVirtual } : {};
      const stage = await select(hosts, { cases, isCheckpoint: test.steps !== undefined });
      const { evidence } = stage;
      return { stage, evidence, outcome: rulesOutcome(ran(evidence.cases), testbed, cases) };
    }
    case 'search': {
      const { seeds, clusterRuns: _, ...shape } = test.search;
      const ignoredRules = test.ignoredRules.filter(isRaftRule);
      // A node that cannot be simulated has the runs of the stage `cluster` instead.
      const budget = { seeds, workMax: seeds * workPerSeed, isOptional: true };
      const stage = await select({}, { search: { ...search, ...budget, shape, ignoredRules } });
      return { stage, outcome: searchOutcome(ran(stage.evidence.search), testbed, seeds) };
    }
    case 'plan': {
      const plan = { ...run, plan: test.plan, diskFaultsOptional: test.item === undefined };
      const stage = await select({}, { plans: [plan] });
      return { stage, outcome: planOutcome(ran(stage.evidence.run), testbed, test, run?.fixed?.runId) };
    }
  }
}

function ran<Result>(result: Result | undefined): Result {
  if (result === undefined) throw new TypeError('the test selects nothing');
  return result;
}
