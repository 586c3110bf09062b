/** Turns a sequence of steps, stored or generated, into a test case. */
import type { CheckName } from '../harness/outcome.ts';
import type { Supply } from '../harness/profile.ts';
import type { TestCase } from '../harness/test-case.ts';
import { checkLiveness } from './check-liveness.ts';
import { StepExecutor } from './step-executor.ts';
import { missingFeature, needsPowerCuts, type ReproducerScript, type ReproducerStep } from './steps.ts';
import { stepsCaseName } from '../../check/expected/expected-failures.ts';

/** The number of client requests that `checkLiveness` adds. */
const finalRequests = 6;

/**
 * @param supply upper bounds on the writes and client requests in `steps`. They determine how many log
 * entries the lab records from the node beforehand. Test cases with equal bounds share one recording.
 */
export function stepsCase(
  { voters, snapshotEntries, steps }: ReproducerScript,
  supply = supplyFor(steps),
): TestCase<CheckName> {
  return {
    name: stepsCaseName,
    // The default rule, for failures that do not name a rule themselves.
    rule: 'messages',
    otherChecks: ['answers', 'runs-on'],
    source: 'Raft §5',
    says: 'When all of its peers behave correctly, a node violates no invariant and remains operational.',
    needs: [...new Set(steps.flatMap((step) => missingFeature(step, []) ?? []))],
    cluster: { voters, snapshotEntries, powerCuts: needsPowerCuts(steps) },
    profile: { voters, wantsSnapshot: steps[0]?.do === 'behind', supply },
    hasOwnFinalChecks: true,
    async run(harness) {
      const executor = new StepExecutor(harness);
      for (const [index, step] of steps.entries()) {
        harness.stepNumber = index + 1;
        await executor.execute(step);
      }
      harness.stepNumber = steps.length + 1;
      await checkLiveness(executor);
      // The fake leaders append log entries that the lab recorded from the node beforehand. If that recording
      // was incomplete, some writes may have been left out, so report the scenario as inconclusive, not
      // passed.
      if (harness.commands.obstacle !== undefined) throw harness.commands.obstacle;
    },
  };
}

export function supplyFor(steps: readonly ReproducerStep[]): Supply {
  const count = (...names: readonly ReproducerStep['do'][]): number =>
    steps.filter((step) => names.includes(step.do)).length;
  const appended = steps.reduce((sum, step) => sum + (step.do === 'append' ? step.writes : 0), 0);
  return {
    pairs: appended + count('late', 'members'),
    requests: count('write', 'retry', 'read', 'swap', 'snapshot') + finalRequests,
  };
}
