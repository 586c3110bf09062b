import { expect, test } from '@jest/globals';
import { problemsShown } from '../../../support/file-error.ts';
import { messageOf } from '../../../support/lab-error.ts';
import { expectGolden } from '../../../support/testing/golden.ts';
import { generatePlan } from '../generate/generate-plan.ts';
import { readPlan, requireValidPlan } from '../read-plan.ts';
import { LineError } from '../../../scenario/line.ts';
import { readLines } from '../../../scenario/read-lines.ts';
import { scenarioFileOf, scenarioPlan } from './scenario-file.ts';

const base = generatePlan({ seed: 1, nodes: 3, durationMs: 1, kinds: [], rate: 1 });
const planOf = (text: string) => scenarioPlan(text, 'tests/a.scenario', base);

test.each([
  ['isolate n1 n2 from n3 by hold', { shape: 'isolate', target: 'n1+n2', others: 'n3', cut: 'hold' }],
  ['cut all -> leader', { shape: 'one-way', target: 'leader', direction: 'inbound' }],
  ['cut n1->n2 # one way', { target: 'n1', others: 'n2', direction: 'outbound' }],
  ['delay n1, n2 by 0.5 timeouts', { kind: 'latency', target: 'n1+n2', latencyMs: 150 }],
  ['hold 2 RequestVote responses from n1', { how: 'hold', upTo: 2, answer: true, target: 'n1' }],
  ['inject reset n1 afterMs=20', { kind: 'reset', target: 'n1', afterMs: 20 }],
])('%s compiles to its fault', (line, fault) => {
  expect(planOf(line).schedule).toMatchObject([{ round: 'a', fault }]);
});

test('a file becomes a valid plan with its spares, which is stored and saved again without a change', () => {
  const plan = planOf(
    '# title\r\nnodes 4\r\nlet a = spare\r\n\tadd a\r\nwrite x = "# \\n"\r\nkill a n1\r\nrestart n1',
  );
  requireValidPlan(plan);
  expect(plan).toMatchObject({ nodes: { length: 5 }, voters: { length: 4 } });
  expect(plan.scenarios?.[0]?.actions.slice(2)).toMatchObject([
    { value: '# \n' },
    {},
    {},
    { steps: ['s3'], line: 7 },
  ]);
  expect(readPlan(JSON.stringify(plan), 'plan.json', base)).toEqual(plan);
  const saved = plan.scenarios?.map((scenario) => planOf(scenarioFileOf(scenario, plan)));
  expect(saved).toMatchObject([{ schedule: plan.schedule, voters: plan.voters, workload: plan.workload }]);
});

test('every invalid line gets its own message', () => {
  const lines = [
    'let a = follower',
    'kil a',
    'kill b',
    'kill n4',
    'restart a',
    'sleep 2',
    'wait a instals-snapshot',
    'wait a prints /(/',
    'wait done',
    'write a/b',
    'write x 1',
    'write x = "1',
    'let leader = follower',
    'add followers',
    'isolate all',
    'inject reset a',
    'inject corrupt a how=flip',
    'end slow',
    'nodes 5',
    'send 5000 reads to a',
  ];
  const messages = [lines.join('\n'), '# nothing'].map((text) => {
    try {
      return JSON.stringify(planOf(text));
    } catch (error) {
      return messageOf(error);
    }
  });
  expect(messages[0]?.match(/(?<=scenario:)\d+/g)).toEqual(lines.slice(1).map((_, at) => `${at + 2}`));
  expectGolden(`${messages.join('\n\n')}\n`, new URL('../testdata/scenario-errors.txt', import.meta.url));
});

test('a file with many invalid lines is read only until the screen is full', () => {
  const read: number[] = [];
  const reject = (_text: string, number: number): never => {
    read.push(number);
    throw new LineError('invalid');
  };
  expect(() => readLines('x\n'.repeat(45_000), 'a.scenario', reject)).toThrow(
    expect.objectContaining({ code: 'usage', message: expect.stringMatching(/scenario:20: .*\n.*line 21/) }),
  );
  expect(read).toHaveLength(problemsShown + 1);
});

test('a node that a line names twice gets one step', () => {
  expect(planOf('kill n1 n2 n1').schedule.map(({ fault }) => fault.target)).toEqual(['n1', 'n2']);
});
