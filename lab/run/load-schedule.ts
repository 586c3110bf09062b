import type { Plan } from '../formats/plan/plan.ts';
import type { CreateSchedule } from './nemesis-runner.ts';

/** Loads the executor of the plan's steps, if it has any. */
export async function loadSchedule({ schedule }: Plan): Promise<CreateSchedule | undefined> {
  return schedule.length === 0 ? undefined : (await import('./schedule/create-schedule.ts')).createSchedule;
}
