/** The scenarios with separate clocks as a suite: the stage `scenarios`, and the stage `aimed` that follows it up. */
import { skippedStage } from '../../stages/result.ts';
import type { Stage } from '../../stages/stage.ts';
import type { OpenSuite, SuiteCall, SuiteTests } from '../../stages/suite.ts';
import { noSeparateClocks } from '../../stages/testbed/host.ts';
import { ownCodeSimulator, simulatorIn } from '../../stages/testbed/testbed.ts';
import type { Skip } from '../../support/check-outcome.ts';
import type { Simulator } from '../simulator/simulator.ts';
import {
  aimedStageName,
  aimOf,
  testsNamed,
  uncontrolled,
  usualTests,
  withoutStalls,
} from './select-tests.ts';
import { type SimTestbed, steppedTestbed } from './sim-testbed.ts';

export const scenarios: SuiteTests<Simulator> = {
  select(_, given) {
    const names = given.filter((name) => name.includes('/'));
    return { names, stages: testsNamed(names).length > 0 ? ['scenarios'] : [] };
  },
  open,
};

const notListable: Skip = {
  reason: 'harm names no rule, so it cannot be compared with the expected failures',
  remedy: 'Run it with --stage scenarios.',
};

function open({ testbed, names, request: { stages, stalls = true } }: SuiteCall<Simulator>): OpenSuite {
  return {
    async run(stage, context) {
      const { isThorough = false, expected } = context;
      if (expected !== undefined && (stages ?? names) === undefined)
        return skippedStage(stage, 'feature', notListable);
      const real = steppedTestbed(testbed);
      if (real !== undefined)
        return (await import('./real-scenario-stage.ts')).realScenarioStage(
          real,
          context,
          names && testsNamed(names),
        );
      if (simulatorIn(testbed) === undefined) return uncontrolled(stage, noSeparateClocks);
      const tests =
        names === undefined
          ? usualTests({ isThorough, hasRaces: simulatorIn(testbed)?.stallable !== undefined })
          : testsNamed(names);
      const { counterexampleStage } = await import('./counterexample-stage.ts');
      return counterexampleStage(testbed, context, stalls ? tests : withoutStalls(tests));
    },
    followUp: stalls && ownCodeSimulator(testbed) !== undefined ? aimed(testbed) : undefined,
  };
}

function aimed(testbed: SimTestbed): Stage {
  return {
    name: aimedStageName,
    isVirtual: true,
    isNeeded: (context) => context.expected === undefined && aimOf(context).rules.length > 0,
    run: async (context) => (await import('./aimed-stage.ts')).aimedStage(testbed, context, aimOf(context)),
  };
}
