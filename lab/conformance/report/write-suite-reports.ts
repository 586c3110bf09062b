/** Writes the results of conformance tests as files: a page, JSON and the node's output. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Comparison } from '../../check/expected/expected-failures.ts';
import { testedNode, type NodeRecord } from '../../results/run-store/node-record.ts';
import { replaceFile } from '../../support/replace-file.ts';
import type { TestResult } from '../runner/test-result.ts';
import { outputFile, saveOutput } from './case-output.ts';
import { resultsPage, type PageOptions, type Supplement } from './html.ts';
import { suiteToJson } from './render-results.ts';

interface SuiteRun extends Pick<PageOptions, 'linkOf' | 'screen'> {
  readonly results: readonly TestResult[];
  /** How many test cases were selected. It exceeds the number of results if the suite stopped at a failure. */
  readonly selected?: number | undefined;
  readonly record: NodeRecord;
  readonly supplement?: Supplement & { readonly fields: object };
  readonly comparison?: Comparison | undefined;
}

/** @returns the path of the page */
export async function writeSuiteReports(
  folder: string,
  { results, selected = results.length, record, supplement, comparison, linkOf, screen }: SuiteRun,
): Promise<string> {
  const node = testedNode(record);
  const files = {
    'rules.html': resultsPage(results, node === 'reference' ? 'the reference node' : node, {
      comparison,
      notRun: selected - results.length,
      supplement,
      linkOf,
      screen,
    }),
    'rules.json': suiteToJson(results, record, comparison, supplement?.fields),
  };
  for (const [name, text] of Object.entries(files)) await replaceFile(join(folder, name), text);
  for (const result of results) await replaceOutput(folder, result.name, result);
  return join(folder, 'rules.html');
}

/** The output of an earlier run's failure is removed, so that it is not taken for this run's. */
async function replaceOutput(
  folder: string,
  name: string,
  result: Pick<TestResult, 'output'>,
): Promise<void> {
  if ((await saveOutput(folder, name, result)) === undefined)
    await rm(outputFile(folder, name), { force: true });
}
