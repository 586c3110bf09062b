import { expect, test } from '@jest/globals';
import { problemsShown } from '../support/file-error.ts';
import { messageOf } from '../support/lab-error.ts';
import { expectGolden } from '../support/testing/golden.ts';
import { generatePlan } from '../formats/plan/generate/generate-plan.ts';
import { readPlan, requireValidPlan } from '../formats/plan/read-plan.ts';
import { readCatalogue } from './catalogue-assets.ts';
import { LineError } from './line.ts';
import { parseScenario } from './parse-scenario.ts';
import { readLines } from './read-lines.ts';
import { scenarioPlan } from '../formats/plan/scenario/scenario-file.ts';

const base = generatePlan({ seed: 1, nodes: 3, durationMs: 1, kinds: [], rate: 1 });
const planOf = (text: string) => scenarioPlan(text, 'tests/a.scenario', base);

test.each([
  ['isolate n1 n2 from n3 by hold', { shape: 'isolate', target: 'n1+n2', others: 'n3', cut: 'hold' }],
  ['cut all -> leader', { shape: 'one-way', target: 'leader', direction: 'inbound' }],
  ['cut n1->n2 # one way', { target: 'n1', others: 'n2', direction: 'outbound' }],
  ['delay n1, n2 by 0.5 timeouts', { kind: 'latency', target: 'n1+n2', latencyMs: 150 }],
  ['hold 2 RequestVote responses from n1', { how: 'hold', upTo: 2, answer: true, target: 'n1' }],
  ['hold connection to n2', { kind: 'held-connection', target: 'all', others: 'n2' }],
  ['hold connections from n1 by reset as a', { target: 'n1', all: true, resets: true }],
  ['stop n1 n2 n1', { kind: 'kill', graceful: true, target: 'n1+n2' }],
  ['inject reset n1 afterMs=20', { kind: 'reset', target: 'n1', afterMs: 20 }],
])('%s gives its fault', (line, fault) => {
  expect(parseScenario(line).actions).toMatchObject([{ fault }]);
});

test.each([
  ['wait traffic 2 kB to n1 within 1s', { until: 'traffic', bytes: 2_000, to: 'n1', withinMs: 1_000 }],
  ['wait traffic 3 chunks from n1 n2', { chunks: 3, nodes: 'n1+n2' }],
  ['wait all prints new', { until: 'prints', nodes: 'all' }],
  ['wait progress', { until: 'progress' }],
  ['let progress = follower\nwait progress leads', { until: 'leads', nodes: 'progress' }],
])('%j gives its wait', (text, wait) => {
  expect(parseScenario(text).actions.at(-1)).toMatchObject(wait);
});

test.each([
  ['5m', 300_000],
  ['1.5 m', 90_000],
  ['1h30m', 5_400_000],
])('a scenario takes the time %s, as a flag does', (time, ms) => {
  expect(parseScenario(`sleep ${time}`).actions).toMatchObject([{ ms }]);
});

test.each([
  ['pause leader for 2s', 'pause leader as line-1; sleep 2s; end line-1'],
  [
    'try isolate n1 by hold as cut for 3 timeouts',
    'try isolate n1 by hold as cut; sleep 3 timeouts; try end cut',
  ],
])('%s injects the fault, waits, and ends it', (line, expanded) => {
  const { actions } = parseScenario(line);
  expect(actions).toEqual(
    parseScenario(expanded.replaceAll('; ', '\n')).actions.map((each) => ({ ...each, line: 1 })),
  );
});

test.each(['transfer n2 for 2s', 'clocks separate\nkill n1 for 2s'])(
  '%j has no fault that could end',
  (text) => {
    expect(() => parseScenario(text)).toThrow('"sleep"');
  },
);

test('a file becomes a valid plan with its spares, which is stored without a change', () => {
  const plan = planOf(
    '# title\r\nnodes 4\r\nseed 0\ncompact every 7\nlet a = spare\r\n\tadd a\r\nwrite x = "# \\n"\r\nkill a n1\r\nrestart n1',
  );
  requireValidPlan(plan);
  expect(plan).toMatchObject({ nodes: { length: 5 }, voters: { length: 4 } });
  expect(plan).toMatchObject({ seed: 0, snapshotEntries: 7, schedule: [] });
  expect(readPlan(JSON.stringify(plan), 'plan.json', base)).toEqual(plan);
});

test('every invalid line gets its own message', () => {
  const lines = [
    'let a = follower',
    'kil a',
    'kill b',
    'kill n4',
    'restart',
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
    'corrupt a by fire',
    'end slow',
    'nodes 5',
    'send 5000 reads to a',
    'latency 20ms to 5ms',
  ];
  const messages = [lines.join('\n'), '# nothing'].map((text) => {
    try {
      return JSON.stringify(planOf(text));
    } catch (error) {
      return messageOf(error);
    }
  });
  expect(messages[0]?.match(/(?<=scenario:)\d+/g)).toEqual(lines.slice(1).map((_, at) => `${at + 2}`));
  expectGolden(`${messages.join('\n\n')}\n`, new URL('./testdata/scenario-errors.txt', import.meta.url));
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

const linesOf = (text: string): string => text.replaceAll('; ', '\n');

test.each([
  'kill n1; heal',
  'isolate n1; heal n2',
  'isolate n1 n2; heal n1 n2; heal',
  'kill n1 n2; restart n2; restart n1; restart',
  'pause n1 as p; end p; resume',
  'pause n1 as p; resume; end p',
  'kill n1; end; end',
  'start-clients',
  'kill n1; wait responses',
  'elect n2; heal; heal',
  'elect n2; heal n2',
  'try fall-behind n2; heal',
  'transfer leader',
  'clocks separate; release',
])('the last line of "%s" has no effect, which only try allows', (lines) => {
  const text = linesOf(lines);
  expect(() => parseScenario(text)).toThrow(new RegExp(`:${text.split('\n').length}:.*"try"`));
  expect(parseScenario(text.replace(/.*$/, 'try $&')).actions.at(-1)?.isOptional).toBe(true);
});

test.each([
  ['run n1 for 1s', /begin the file with "clocks separate"/],
  ['elect n1 with n2', /begin the file with "clocks separate"/],
  ['clocks separate; delay n1 by 1s', /one clock/],
  ['rate 5; clocks separate', /no random clients/],
  ['clocks separate; kill n1', /raft-lab replay/],
  ['wipe n1 n2', /minority/],
  ['wipe n1; remove n2', /cannot be in one run/],
])('"%s" is refused as a plan', (lines, message) => {
  expect(() => planOf(linesOf(lines))).toThrow(message);
});

test('the last value of a repeated setting applies', () => {
  expect(planOf(linesOf('nodes 3; rate 5; nodes 5; kill n5')).voters).toHaveLength(5);
});

test('a plan names the invalid line of its scenario', () => {
  const text = JSON.stringify({ scenarios: [{ name: 'a', text: 'kill n1\nheal' }] });
  expect(() => readPlan(text, 'plan.json', base)).toThrow(/scenarios\[0\]\.text: line 2: /);
});

test('every built-in file is valid as it is', () => {
  const files = Object.entries(readCatalogue());
  expect(files.length).toBeGreaterThan(70);
  for (const [file, text] of files) expect(() => parseScenario(text, { file })).not.toThrow();
});
