import { isTriggered } from '../../formats/plan/plan.ts';
import type { NemesisRunner } from '../nemesis-runner.ts';
import type { ScheduleExecutor } from '../schedule-executor.ts';
import { forceInstall } from './force-install.ts';
import { repeatChangeWithoutQuorum, retryForCoverage } from './retry-steps.ts';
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
    async retry(unmet, lacking) {
      await retryForCoverage(timed, unmet, lacking);
      if (plan.schedule.some(({ fault }) => 'writes' in fault)) await forceInstall(timed);
    },
    repeatChangeWithoutQuorum: () => repeatChangeWithoutQuorum(timed),
  };
}
