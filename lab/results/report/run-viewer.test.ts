import { expect, test } from '@jest/globals';
import { judge } from '../../check/verdict.ts';
import { runViewerPage } from './run-viewer.ts';
import { smallRun } from './testdata/small-run.ts';

test('the page of a failed run has its steps, its source line and the link', () => {
  const location = {
    file: 'raft.py',
    line: 7,
    action: 'n2 responded',
    excerpt: [{ line: 7, text: 'reply()' }],
  };
  const source = { headline: 'A stale read', location, steps: [], stalls: '' };
  const page = runViewerPage(judge(smallRun({ stale: true })), source, {
    text: 'Step 4.1',
    href: 'reads.html',
  });
  for (const part of ['A stale read', 'data-picture="0"', 'raft.py:7', 'reply()', 'href="reads.html"'])
    expect(page).toContain(part);
});

test('a run that did not fail has no page', () => {
  expect(runViewerPage(judge(smallRun({ stale: false })))).toBeUndefined();
});
