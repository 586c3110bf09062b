import { expect, test } from '@jest/globals';
import { judge } from '../../check/verdict.ts';
import { runViewerPage } from './run-viewer.ts';
import { smallRun } from './testdata/small-run.ts';
import { smallTraces } from './testdata/small-traces.ts';
import { viewIn } from './testdata/views.ts';

test('the page of a failed run has its harm, its events and its source line', () => {
  const location = {
    file: 'raft.py',
    line: 7,
    action: 'n2 responded',
    excerpt: [{ line: 7, text: 'reply()' }],
  };
  const source = { headline: 'A stale read', location, steps: [], stalls: '' };
  const page = runViewerPage(judge(smallRun({ stale: true })), source);
  expect(page).toContain('raft.py:7');
  expect(page).not.toContain(source.headline);
  expect(viewIn(page)).toMatchObject({ location, captions: { length: 6 } });
});

test('a node has a log only if it has printed one', () => {
  const run = smallRun({ stale: true });
  const fieldsIn = (page: string | undefined) =>
    viewIn(page).captions.flatMap(({ nodes = [] }) => nodes.flatMap(({ fields }) => Object.keys(fields)));
  expect(new Set(fieldsIn(runViewerPage(judge(run))))).toEqual(new Set(['role', 'term']));
  expect(fieldsIn(runViewerPage(judge({ ...run, traces: smallTraces })))).toContain('log');
});

test('a run that did not fail has no page', () => {
  expect(runViewerPage(judge(smallRun({ stale: false })))).toBeUndefined();
});
