/** Writes the reports of API checks or test cases: a page, JSON, JUnit and a summary for a CI job. */
import { join } from 'node:path';
import { describeNode } from '../../cluster/node-spec.ts';
import { nodeRecord } from '../../results/run-store/node-record.ts';
import { signedRecord } from '../../results/run-store/signed-record.ts';
import { replaceFile } from '../../support/replace-file.ts';
import { verdictOf } from '../run-stages.ts';
import { removeStageReports, writeCiReports } from '../stage-reports.ts';
import type { StageContext } from '../stage.ts';
import type { TestedNode } from '../testbed/testbed.ts';
import { checksToJson } from './checks-json.ts';
import { checksHeadline, checksPage } from './checks-page.ts';
import type { ConcludedChecks } from './conclude-checks.ts';
import type { ReportPlace } from './reported-check.ts';

export function pagePath({ folder, format }: ReportPlace): string {
  return join(folder, `${format.file}.html`);
}

export async function writeCheckReports(
  node: TestedNode,
  { out }: Pick<StageContext, 'out'>,
  stage: ConcludedChecks,
  place: ReportPlace,
): Promise<void> {
  const { folder, format, ms } = place;
  const description = describeNode(node.spec);
  await removeStageReports(folder);
  await replaceFile(pagePath(place), checksPage(stage, description, place));
  await replaceFile(
    join(folder, `${format.file}.json`),
    checksToJson(stage, signedRecord(nodeRecord(node), out)),
  );
  const verdict = verdictOf([{ ...stage, name: place.stage, ms, evidence: undefined }]);
  await writeCiReports(folder, description, { ...verdict, headline: checksHeadline(stage) });
}
