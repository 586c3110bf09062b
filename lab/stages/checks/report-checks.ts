/** Ends a stage of API checks or test cases. The writers of files load on demand, because a browser has none. */
import type { CheckResult } from '../../check/check-result.ts';
import type { StageContext } from '../stage.ts';
import type { Testbed } from '../testbed/testbed.ts';
import { concludeChecks, type ConcludedChecks, type RanChecks } from './conclude-checks.ts';
import type { ReportPlace } from './reported-check.ts';

export async function reportChecks<Result extends CheckResult>(
  { node, isInMemory }: Pick<Testbed, 'node' | 'isInMemory'>,
  context: Pick<StageContext, 'expected' | 'out'>,
  ran: RanChecks<Result>,
  place: ReportPlace,
): Promise<ConcludedChecks> {
  if (isInMemory === true) return concludeChecks(node, context, ran);
  const { pagePath, writeCheckReports } = await import('./write-check-reports.ts');
  const stage = concludeChecks(node, context, ran, pagePath(place));
  await writeCheckReports(node, context, stage, place);
  return stage;
}
