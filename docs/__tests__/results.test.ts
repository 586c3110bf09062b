/** Checks that results.md lists every property, every field of results.json and every exit code. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from '@jest/globals';
import { generatePlan } from '../../lab/formats/plan/generate/generate-plan.ts';
import { withQuietPhase } from '../../lab/formats/plan/generate/fixed-scenarios.ts';
import { renderResults } from '../../lab/results/report/results.ts';
import { judge, workloadPropertyNames } from '../../lab/check/verdict.ts';

const page = readFileSync(new URL('../reference/results.md', import.meta.url), 'utf8');

/** Returns the names in the first column of the table below a heading, without the header rows. */
function firstColumnUnder(heading: string): string[] {
  const section = page.slice(page.indexOf(`## ${heading}\n`)).split(/\n#+ /)[0] ?? '';
  return [...section.matchAll(/^\| `?([\w-]+)`? +\|/gm)].map(([, name = '']) => name).slice(2);
}

const run = {
  plan: withQuietPhase(generatePlan({ seed: 1, nodes: 3, durationMs: 30_000, kinds: [], rate: 10 })),
  history: [],
};
const judgement = judge(run);

describe('the results documentation', () => {
  test('lists the properties', () => {
    const names = [...judgement.properties, ...judgement.notJudged].map(({ name }) => name);
    expect(firstColumnUnder('Properties').sort()).toEqual([...names, ...workloadPropertyNames].sort());
  });

  test('lists the fields of results.json', () => {
    const results = renderResults(judgement, {
      runId: 'run',
      cluster: 'process',
      node: 'the reference node',
      directory: 'store/run',
      command: 'raft-lab',
      durationsMs: { start: 1, run: 1, check: 1 },
      shrunkScenario: { reason: 'shrinking was interrupted' },
    });
    // The text below the table describes `scenarios`.
    expect(firstColumnUnder('results.json')).toEqual(
      Object.keys(results).filter((key) => key !== 'scenarios'),
    );
  });

  test('lists the exit codes', () => {
    expect(firstColumnUnder('Exit codes')).toEqual(['0', '1', '2', '3', '4', '64']);
  });
});
