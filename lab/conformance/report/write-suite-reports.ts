/** Writes the results of conformance tests as files: a page, JSON, JUnit XML, Markdown and the node's output. */
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Comparison } from '../../check/expected/expected-failures.ts';
import { testedNode, type NodeRecord } from '../../results/run-store/node-record.ts';
import { replaceFile } from '../../support/replace-file.ts';
import type { FuzzSummary } from '../runner/suite-result.ts';
import type { TestResult } from '../runner/test-result.ts';
import { outputFile, saveOutput } from './case-output.ts';
import { resultsPage } from './html.ts';
import { suiteToMarkdown } from './markdown-summary.ts';
import { suiteToJson, suiteToJunit } from './render-results.ts';

export const suiteFiles = ['rules.html', 'rules.json', 'junit.xml', 'summary.md'] as const;

interface SuiteRun {
  readonly results: readonly TestResult[];
  /** How many test cases were selected. It exceeds the number of results if the suite stopped at a failure. */
  readonly selected?: number | undefined;
  readonly record: NodeRecord;
  /** The command that reruns the tests on the same node. */
  readonly command: string;
  readonly ms: number;
  readonly fuzz?: FuzzSummary | undefined;
  readonly comparison?: Comparison | undefined;
}

/** @returns the path of the page */
export async function writeSuiteReports(
  folder: string,
  { results, selected = results.length, record, command, ms, fuzz, comparison }: SuiteRun,
): Promise<string> {
  const node = testedNode(record);
  const files = {
    'rules.html': resultsPage(
      results,
      node === 'reference' ? 'the reference node' : node,
      fuzz,
      comparison,
      selected - results.length,
    ),
    'rules.json': suiteToJson(results, fuzz, record, comparison),
    'junit.xml': suiteToJunit(results, ms, fuzz, comparison),
    'summary.md': suiteToMarkdown(results, command, fuzz, comparison),
  };
  for (const name of suiteFiles) await replaceFile(join(folder, name), files[name]);
  for (const result of results) await replaceOutput(folder, result.testCase.name, result);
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
