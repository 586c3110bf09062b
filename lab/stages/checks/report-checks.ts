/** Ends a stage of API checks or test cases. The writers of files load on demand, because a browser has none. */
import type { StageContext } from '../stage.ts';
import type { Testbed } from '../testbed/testbed.ts';
import type { NamedResult } from './check-kind.ts';
import { concludeChecks, type ConcludedChecks, type RanChecks } from './conclude-checks.ts';
import type { ReportPlace } from './reported-check.ts';

export async function reportChecks<Result extends NamedResult>(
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
