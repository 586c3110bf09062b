import { describe, expect, test } from '@jest/globals';
import { responseFormat } from './response-format.ts';
import { RunBuilder } from '../testdata/run-builder.ts';

const badStatus = {
  f: 'bad-status',
  node: 'n1',
  value: { life: 1, problem: 'term: expected number', body: '{}' },
};
const badResponse = {
  f: 'bad-answer',
  node: 'n1',
  value: { request: 'read x', problem: 'value: expected string or null', body: '{"value":3}' },
};

describe('answers', () => {
  test('fails a malformed status or response, and reports the problem', () => {
    for (const bad of [badStatus, badResponse]) {
      const result = responseFormat(new RunBuilder().allUp(1).observe(50, bad).build());
      expect(result).toMatchObject({ outcome: 'failed', concern: 'safety' });
      expect(JSON.stringify(result)).toContain(bad.value.problem);
    }
    expect(responseFormat(new RunBuilder().allUp(1).build())).toHaveProperty('outcome', 'skipped');
  });

  test('ignores a truncated response from a node that is being killed', () => {
    const run = new RunBuilder()
      .allUp(1)
      .life(49, 'n1', 'down', 1)
      .observe(50, badStatus)
      .observe(50, badResponse);
    expect(responseFormat(run.build())).toHaveProperty('outcome', 'skipped');
  });

  test('ignores a malformed response only if the client link of that node had a fault', () => {
    const cutAt = (node: string) =>
      new RunBuilder()
        .allUp(1)
        .step(
          10,
          40,
          's',
          { kind: 'lost-answers', target: node, cut: 'black-hole' },
          {
            nodes: [node],
            rules: [{ flow: { from: node, to: 'clients' }, effect: { kind: 'black-hole' } }],
          },
        )
        .observe(60, badResponse)
        .build();
    expect(responseFormat(cutAt('n1'))).toHaveProperty('outcome', 'skipped');
    expect(responseFormat(cutAt('n2'))).toMatchObject({ outcome: 'failed' });
  });
});
