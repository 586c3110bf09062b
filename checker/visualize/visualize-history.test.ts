import { describe, expect, test } from '@jest/globals';
import { checkOperationsVerbose } from '../check.ts';
import { queue, type QueueInput, type QueueOutput } from '../models/queue.ts';
import { register, type RegisterInput, type RegisterOutput } from '../models/register.ts';
import type { Operation } from '../operation.ts';
import { visualizeHistory } from './visualize-history.ts';
import { pageScript } from './page-script.ts';

const model = register({ initial: null });
const hostile = '</script><script>alert("<!--")</script>';
const history: Operation<RegisterInput<string | null>, RegisterOutput<string | null>>[] = [
  { id: 3, process: 0, call: 0, return: 1, outcome: 'ok', input: { f: 'read', key: 'a' }, output: { value: null } },
  { id: 4, process: 1, call: 0, return: 1, outcome: 'ok', input: { f: 'write', key: 'x', value: hostile }, output: {} },
  { id: 5, process: 2, call: 2, return: Infinity, outcome: 'info', input: { f: 'write', key: 'x', value: 'b' }, output: undefined },
  { id: 6, process: 3, call: 3, return: 4, outcome: 'ok', input: { f: 'read', key: 'x' }, output: { value: null } },
]; // prettier-ignore
const result = checkOperationsVerbose(model, history);
const page = visualizeHistory({ title: `A <b>bold</b> title & more`, model, history, result });

function dataOf(html: string): unknown {
  const json = /<script type="application\/json" id="data">(.*?)<\/script>/s.exec(html)?.[1];
  return JSON.parse(json ?? '');
}

describe('the visualization', () => {
  test('lists the keys, illegal ones first, with operations, verdict, core and explanation', () => {
    expect(dataOf(page)).toMatchObject({
      isTimed: false,
      keys: [
        {
          key: 'x',
          verdict: 'illegal',
          anomaly: 'stale read',
          sentence:
            result.partitions.find(({ key }) => key === 'x')?.violation?.explain() ?? expect.any(String),
          operations: [
            [4, 1, 0, 1, 0, `write ${JSON.stringify(hostile)}`],
            [5, 2, 2, null, 1, 'write "b"'],
            [6, 3, 3, 4, 0, 'read → null'],
          ],
          core: [0, 2],
          order: [0],
          until: 4,
          breaking: 2,
          states: { initial: 'null', changes: [[0, 0, JSON.stringify(hostile)]] },
        },
        { key: 'a', verdict: 'linearizable', order: [0], until: null, states: { changes: [0] } },
      ],
    });
  });

  test('stores each state as a difference from the previous one', () => {
    const put = (value: string, call: number): Operation<QueueInput, QueueOutput> => ({
      id: call,
      process: 1,
      call,
      return: call,
      outcome: 'ok',
      output: {},
      input: { f: 'enqueue', key: 'jobs', value },
    });
    const puts = [put('menu', 0), put('men', 1), put('paint', 2)];
    const html = visualizeHistory({
      model: queue(),
      history: puts,
      result: checkOperationsVerbose(queue(), puts),
    });
    expect(dataOf(html)).toMatchObject({
      keys: [
        {
          states: {
            initial: '[]',
            changes: [
              [1, 1, '"menu"'],
              [7, 1, ',"men"'],
              [13, 1, ',"paint"'],
            ],
          },
        },
      ],
    });
  });

  test('shows times on the axis and in explanations if positions have times', () => {
    const timed = visualizeHistory({ model, history, result, time: (position) => position * 1_500 });
    expect(dataOf(timed)).toMatchObject({
      isTimed: true,
      keys: [{ until: 6_000, sentence: expect.stringMatching(/began at 4\.500 s/) }, {}],
    });
  });

  test('escapes values from the history', () => {
    expect(page.match(/<script/g)).toHaveLength(2);
    expect(page).toContain('A &lt;b>bold&lt;/b> title &amp; more');
  });

  test('is self-contained, and its script parses', () => {
    expect(page).not.toMatch(/(src|href)=|https?:|import\(/);
    // oxlint-disable-next-line typescript/no-implied-eval -- it is only parsed, not run
    expect(() => new Function(pageScript)).not.toThrow();
  });
});
