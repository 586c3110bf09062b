import { expect, test } from '@jest/globals';
import { judge } from '../../check/verdict.ts';
import { headline } from './headline.ts';
import { smallRun } from './testdata/small-run.ts';

test('a pass denies other bugs only if no violation was left out of its verdict', () => {
  const passed = { ...judge(smallRun({ stale: false })), verdict: 'pass' } as const;
  const ignored = judge(smallRun({ stale: true })).properties.filter(({ outcome }) => outcome === 'failed');
  expect(headline(passed).en).toContain('no other bug');
  expect(headline({ ...passed, ignored }).en).not.toContain('no other bug');
});
