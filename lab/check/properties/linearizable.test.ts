import { describe, expect, test } from '@jest/globals';
import { linearizable } from './linearizable.ts';
import { RunBuilder } from '../testdata/run-builder.ts';
import { expectWording, mentioning, summaryOf } from '../testdata/evidence.ts';

const at = (process: number, node: string, from: number, to: number) => ({ process, node, from, to });

describe('linearizable', () => {
  test('passes a linearizable history', () => {
    const run = new RunBuilder()
      .write('a', at(0, 'n1', 10, 20))
      .read('a', at(1, 'n2', 21, 30))
      .cas('a', 'b', true, at(2, 'n3', 31, 40))
      .cas('a', 'c', false, { ...at(1, 'n2', 41, 50), value: 'b' })
      .build();
    expect(linearizable(run)).toMatchObject({ outcome: 'passed', concern: 'safety' });
  });

  test('fails a stale read, and reports the anomaly, values, processes, nodes and times', () => {
    const run = new RunBuilder()
      .write('a', at(0, 'n1', 10, 20))
      .write('b', at(0, 'n1', 30, 40))
      .read('b', at(2, 'n3', 41, 45))
      .read('a', at(1, 'n2', 50, 60))
      .build();
    const result = linearizable(run);
    expect(result).toMatchObject({ outcome: 'failed', concern: 'safety' });
    const [evidence] = 'evidence' in result ? result.evidence : [];
    expect(evidence?.summary).toMatch(/stale read/i);
    expect(evidence?.summary).toMatch(mentioning('x'));
    for (const word of ['"a"', '"b"', 'client 1 at n2', '0.050 s'])
      expect(JSON.stringify(evidence).replaceAll('\\"', '"')).toContain(word);
    const stale = run.history.findIndex((event) => event.process === 1);
    expect(evidence?.events).toContain(stale);
    expect(evidence?.details).toContainEqual(
      expect.stringMatching(mentioning('n2', '0.050 s', '0.060 s', 'read', '"a"')),
    );
  });

  test('fails if the value of a rejected write is read', () => {
    const run = new RunBuilder()
      .write('a', { ...at(0, 'n1', 10, 20), outcome: 'fail', error: '503 not-leader' })
      .read('a', at(1, 'n2', 30, 40))
      .build();
    expect(linearizable(run)).toMatchObject({ outcome: 'failed' });
    expect(summaryOf(linearizable(run))).toMatch(/aborted read/i);
  });

  test('lists the result of each attempt of a retried operation', () => {
    const attempts = ['n2 timeout', 'n1 503 not-leader', 'n1 ok'];
    const run = new RunBuilder()
      .write('a', at(0, 'n1', 10, 20))
      .cas('z', 'b', false, { ...at(1, 'n1', 30, 40), value: 'a', attempts })
      .read('b', at(2, 'n3', 50, 60))
      .build();
    const result = linearizable(run);
    const [evidence] = 'evidence' in result ? result.evidence : [];
    expectWording('aborted-read', evidence?.summary, ...(evidence?.details ?? []));
  });

  test('a write with an unknown outcome may take effect late, or never', () => {
    const lost = { ...at(0, 'n1', 10, 20), outcome: 'info' } as const;
    const late = new RunBuilder()
      .write('a', lost)
      .read(null, at(1, 'n2', 30, 40))
      .read('a', at(1, 'n2', 50, 60));
    expect(linearizable(late.build())).toMatchObject({ outcome: 'passed' });
    const never = new RunBuilder()
      .write('a', lost)
      .read(null, at(1, 'n2', 30, 40))
      .write('b', at(1, 'n2', 50, 60));
    expect(linearizable(never.build())).toMatchObject({ outcome: 'passed' });
  });

  test('reports separate evidence for each non-linearizable key', () => {
    const run = new RunBuilder();
    for (const [i, key] of ['x', 'y', 'z'].entries())
      run.read(key === 'y' ? null : 'never written', { ...at(i, 'n1', 10, 20), key });
    const result = linearizable(run.build());
    expect(result).toHaveProperty('evidence.length', 2);
  });

  test('is inconclusive if no operation succeeded', () => {
    const run = new RunBuilder().write('a', { ...at(0, 'n1', 10, 20), outcome: 'info' });
    expect(linearizable(run.build())).toMatchObject({ outcome: 'inconclusive' });
  });
});
