import { describe, expect, test } from '@jest/globals';
import { expectGolden } from '../../support/testing/golden.ts';
import { judge } from '../../check/verdict.ts';
import type { SourceStep, SourceStory } from '../../explain/story/source-story.ts';
import { renderHtml } from './html.ts';
import { renderResults } from './results.ts';
import type { RunInfo } from './run-info.ts';
import { smallRun, smallRunInfo } from './testdata/small-run.ts';
import { terminalText } from './testdata/terminal-text.ts';
import { viewIn } from './testdata/views.ts';

const failed = judge(smallRun({ stale: true }));

function step(kind: SourceStep['kind'], line: number, code: string, printed: readonly string[]): SourceStep {
  const excerpt = [-2, -1, 0, 1, 2].map((offset) => ({
    line: line + offset,
    text: offset === 0 ? `\t\t${code}` : `\tstatement${line + offset}()`,
  }));
  const sentence = `The ${kind} of n3 at raft.go:${line}.`;
  return { kind, line, excerpt, printed, sentence, node: 'n3', file: 'raft.go', atNs: line * 1e7 };
}

const source: SourceStory = {
  headline: 'n3 was held at raft.go:93 for 890 ms; at raft.go:101 it sent AppendEntries in term 2.',
  steps: [step('stall', 93, 'rf.mu.Lock()', ['leading']), step('failure', 101, 'applyCh <- message', [])],
  stalls: 'Stalls: the failure needs 1 in its last second, and no earlier one.',
};

function summaryOf(extra: Partial<RunInfo>, judgement = failed): string {
  const info = { ...smallRunInfo, replay: 'raft-lab replay store/failed.scenario', ...extra };
  return terminalText(judgement, info).trimStart();
}

describe('a failure with source lines', () => {
  test('is summarized with its code', () => {
    expectGolden(summaryOf({ source }), new URL('testdata/source-summary.txt', import.meta.url));
  });

  test.each([1, 4, 40])(
    'shows all of %i long steps within the width, and ends with the command and the report',
    (count) => {
      const long = `\u001b[2J${'漢 x'.repeat(60)}`;
      const steps = Array.from({ length: count }, (_, at) =>
        step('failure', 10 + at, long, [long, long, long]),
      );
      const lines = summaryOf({ source: { ...source, steps } })
        .split('\n')
        .slice(0, -1);
      expect(lines.filter((line) => line.includes('The failure of n3'))).toHaveLength(count);
      expect(lines.length).toBeLessThanOrEqual(Math.max(40, 20 + 2 * count));
      expect(
        lines.filter((line) => line.replaceAll('漢', '..').length > 100 || /\p{Cc}/u.test(line)),
      ).toEqual([]);
      expect(lines.slice(-2).map((line) => line.trim().split(' ')[0])).toEqual(['replay', 'report']);
    },
  );

  test('is quoted in the HTML report', () => {
    const info = { ...smallRunInfo, source };
    const html = renderHtml(failed, renderResults(failed, info), info);
    expect(viewIn(html).captions.flatMap(({ quote }) => quote ?? [])).toEqual(
      source.steps.map(({ file, line, excerpt }) => ({ file, line, excerpt })),
    );
  });

  test('has its recording in the HTML report, but not in results.json', () => {
    const recording = { sources: [], lines: 'ordered', events: [] } as const;
    const info = { ...smallRunInfo, source: { ...source, recording } };
    const results = renderResults(failed, info);
    expect(results.source).toEqual(source);
    expect(viewIn(renderHtml(failed, results, info)).recording).toEqual(recording);
  });
});

test('a search that passed lists the unreached lines as ranges', () => {
  const unreached = [
    { file: 'raft.go', from: 93, to: 94 },
    { file: 'raft.go', from: 95, to: 96 },
    { file: 'raft.go', from: 121, to: 121 },
    { file: 'util.go', from: 9, to: 11 },
  ];
  const search = { firstSeed: 1, runs: 50, inconclusive: 0, blocks: 98, unreached };
  expect(summaryOf({ search }, judge(smallRun({ stale: false })))).toMatch(
    /raft\.go:93-96,\s121;\sutil\.go:9-11\n/,
  );
});
