/** Writes the report of a call of `verify` into a folder of its own, and as the latest one into the results folder. */
import { join } from 'node:path';
import { createVerifyFolder, verifyRecordFile } from '../../results/run-store/stored-verify.ts';
import { replaceFile } from '../../support/replace-file.ts';
import type { VerifyOutcome } from '../run-stages.ts';
import { verdictToRecord } from '../stage-json.ts';
import { findingsFile, verifyFile } from '../stage-reports.ts';
import type { EvidenceCopies } from './evidence-copies.ts';
import { verifyPage } from './verify-page.ts';

export async function writeVerifyReport(
  store: string,
  node: string,
  verdict: VerifyOutcome,
  copies: EvidenceCopies,
): Promise<void> {
  const record = verdictToRecord(node, verdict);
  const id = await createVerifyFolder(store);
  const folder = join(store, id);
  const pageWith = (prefix: string): string => {
    const page = verifyPage(id, record, verdict, (file, stage) => {
      const path = copies.pathOf(file, stage);
      return path === undefined ? undefined : prefix + path;
    });
    return copies.withCopiedReplays(page, folder);
  };
  await copies.writeTo(folder);
  await replaceFile(join(folder, 'report.html'), pageWith(''));
  // `serve` lists the folder as soon as this file exists.
  await replaceFile(join(folder, verifyRecordFile), `${JSON.stringify(record, undefined, 2)}\n`);
  const latest = pageWith(`${id}/`);
  await replaceFile(join(store, verifyFile), latest);
  if (verdict.findings.length > 0) await replaceFile(join(store, findingsFile), latest);
}
