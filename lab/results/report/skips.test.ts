/**
 * Tests that every report shows each skipped check with its reason and remedy, and names the proxy
 * that injected the network faults.
 */
import { describe, expect, test } from '@jest/globals';
import { runJunit } from '../../stages/testdata/ci-reports.ts';
import { describeSkip } from '../../support/check-outcome.ts';
import { RunBuilder } from '../../check/testdata/run-builder.ts';
import { judge } from '../../check/verdict.ts';
import { renderHtml } from './html.ts';
import { renderResults } from './results.ts';
import { smallRunInfo as info } from './testdata/small-run.ts';

const proxy = { name: 'toxiproxy', version: '2.12.0', image: 'proxy:2' };
const captureSkipped = { reason: 'no route to the lab', remedy: 'Use processes.' };
const diskSkip = { reason: 'no loop devices', remedy: 'Use sudo.' };
const judgement = judge(
  new RunBuilder({
    schedule: [{ id: 's', afterMs: 0, forMs: 1, fault: { kind: 'power-cut', target: 'all' } }],
  })
    .observe(0, {
      f: 'setup',
      value: { proxy, captureSkipped, skippedDiskFaults: { ...diskSkip, required: false } },
    })
    .status(10, 'n1', { features: ['rpc'] })
    .status(20, 'n1', { features: ['rpc'] })
    .build(),
);
const results = renderResults(judgement, info);

test('results.json contains the skipped checks, what each passed property examined, and the proxy', () => {
  expect(results.proxy).toEqual(proxy);
  expect(results.skipped).toContainEqual({ name: 'fault:power-cut', ...diskSkip });
  expect(results.skipped).toContainEqual({ name: 'messages', ...captureSkipped });
  expect(results.notJudged).toContainEqual({ name: 'messages', ...captureSkipped, kind: 'not-checked' });
  expect(results.properties).toContainEqual(
    expect.objectContaining({ name: 'answers', examined: { statuses: 2 } }),
  );
});

const junit = runJunit(judgement, info);

describe.each([
  ['report.html', renderHtml(judgement, results, info)],
  ['junit.xml', junit],
])('%s', (_, text) => {
  test.each([
    ['fault:power-cut', describeSkip(diskSkip)],
    ['messages', describeSkip(captureSkipped)],
    ['status-promises/equal-hashes', 'appliedHash'],
  ])('lists %s as skipped', (name, why) => {
    const line = text.split('\n').find((row) => row.includes('skipped') && row.includes(name));
    expect(line).toContain(why);
  });

  test('names the proxy', () => {
    expect(text).toContain('toxiproxy 2.12.0 (proxy:2)');
  });
});

test('junit.xml has a skipped test case for every skip', () => {
  expect(junit.match(/<skipped /g)).toHaveLength(results.skipped.length);
});
