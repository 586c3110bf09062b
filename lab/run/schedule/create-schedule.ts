import { isTriggered } from '../../formats/plan/plan.ts';
import type { NemesisRunner } from '../nemesis-runner.ts';
import type { ScheduleExecutor } from '../schedule-executor.ts';
import { retryForCoverage } from './retry-steps.ts';
import { TimedSteps } from './timed-steps.ts';
import { TriggeredSteps } from './triggered-steps.ts';

export function createSchedule(nemesis: NemesisRunner): ScheduleExecutor {
  const { plan } = nemesis.context;
  const timed = new TimedSteps(nemesis);
  return {
    pacing: timed.pacing,
    run(signal) {
      const running = [timed.run(signal)];
      if (plan.schedule.some(isTriggered)) running.push(new TriggeredSteps(nemesis).run(signal));
      return nemesis.awaitAll(running);
    },
    retry: (unmet, lacking) => retryForCoverage(timed, unmet, lacking),
  };
}
