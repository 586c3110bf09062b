/** Writes the results of conformance tests as files: a page, JSON, JUnit XML and Markdown. */
import { join } from 'node:path';
import type { Comparison } from '../../check/expected/expected-failures.ts';
import { testedNode, type NodeRecord } from '../../results/run-store/node-record.ts';
import { replaceFile } from '../../support/replace-file.ts';
import type { FuzzSummary } from '../runner/suite-result.ts';
import type { TestResult } from '../runner/test-result.ts';
import { resultsPage } from './html.ts';
import { suiteToMarkdown } from './markdown-summary.ts';
import { suiteToJson, suiteToJunit } from './render-results.ts';

export const suiteFiles = ['rules.html', 'rules.json', 'junit.xml', 'summary.md'] as const;

interface SuiteRun {
  readonly results: readonly TestResult[];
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
  { results, record, command, ms, fuzz, comparison }: SuiteRun,
): Promise<string> {
  const node = testedNode(record);
  const files = {
    'rules.html': resultsPage(results, node === 'reference' ? 'the reference node' : node, fuzz, comparison),
    'rules.json': suiteToJson(results, fuzz, record, comparison),
    'junit.xml': suiteToJunit(results, ms, fuzz, comparison),
    'summary.md': suiteToMarkdown(results, command, fuzz, comparison),
  };
  for (const name of suiteFiles) await replaceFile(join(folder, name), files[name]);
  return join(folder, 'rules.html');
}
