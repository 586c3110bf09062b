import { readFileSync } from 'node:fs';
import type { Step } from '../../formats/plan/plan.ts';

/** A minute of timed faults for five voters and a spare, for tests whose runs must not change with the generator. */
const timedSchedule = readFileSync(new URL('timed-schedule.jsonl', import.meta.url), 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => JSON.parse(line) as Step);

export function timedScheduleOf(durationMs: number): Step[] {
  return timedSchedule.filter(({ afterMs, forMs }) => afterMs + forMs <= durationMs);
}
