import { describe, expect, test } from '@jest/globals';
import { generatePlan } from './generate/generate-plan.ts';
import { PlanError, readPlan } from './read-plan.ts';
import { expectGolden } from '../../support/testing/golden.ts';

const base = generatePlan({ seed: 1, nodes: 5, durationMs: 10_000, kinds: [], rate: 100 });

function problemsOf(text: string): string[] {
  try {
    readPlan(text, 'p.yaml', base);
  } catch (error) {
    if (error instanceof PlanError) return error.problems.map(({ line, message }) => `${line}: ${message}`);
    throw error;
  }
  return [];
}

const step = (fault: string, rest = 'afterMs: 0, forMs: 500') =>
  `schedule:\n  - { id: a, ${rest}, fault: ${fault} }\n`;

const mebibyte = 2 ** 20;

/**
 * Each row has a name, an invalid plan file, and a pattern for the expected error. The pattern matches the
 * line, field and values that the error names.
 */
const invalidPlans: readonly [string, string, RegExp][] = [
  ['an unknown field', 'sede: 3\n', /^1: sede: /],
  [
    'a missing field',
    'schedule:\n  - id: a\n    afterMs: 1\n    fault: { kind: pause, target: all }\n',
    /^2: schedule\[0\]\.forMs: /,
  ],
  [
    'a shape too large for the cluster',
    'nodes: [n1, n2, n3]\n' + step('{ kind: partition, shape: bridge, cut: hold }'),
    /^3: schedule\[0\]\.fault: bridge .*\b3\b/,
  ],
  [
    'an unknown node',
    step('{ kind: kill, target: n9 }'),
    /^2: schedule\[0\]\.fault\.target: n9 .*n1, n2, n3, n4, n5/,
  ],
  [
    'a malformed target',
    step('{ kind: kill, target: "leader!" }'),
    /^2: schedule\[0\]\.fault\.target: .*followers:K/,
  ],
  [
    'a step after the end',
    step('{ kind: kill, target: all }', 'afterMs: 9800, forMs: 500'),
    /^2: schedule\[0\]\.forMs: .*10300 ms.*10000 ms/,
  ],
  [
    'a one-way partition without a direction',
    step('{ kind: partition, shape: one-way, target: leader, cut: hold }'),
    /^2: schedule\[0\]\.fault: .*inbound.*outbound/,
  ],
  ['a short recovery limit', 'recoverWithinMs: 100\n', /^1: recoverWithinMs: .*3000/],
  ['an unknown voter', 'voters: [n1, n7]\n', /^1: voters: n7 .*n1, n2, n3, n4, n5/],
  [
    'a duration in seconds',
    'durationMs: 5\n' + step('{ kind: kill, target: all }', 'afterMs: 1, forMs: 1'),
    /^1: durationMs: .*\b5\b.*300.*5000/,
  ],
  ['no content', '', /^undefined: .*empty/],
  ['only comments', '# lost responses\n', /^undefined: .*empty/],
  ['no field', '{}', /^undefined: .*empty/],
  ['a duplicate field in YAML', 'seed: 1\nseed: 2\n', /^2: seed: /],
  ['a duplicate field in JSON', '{ "seed": 1,\n  "seed": 2 }', /^2: seed: /],
  ['a duplicate field with an escape', '{ "seed": 1,\n  "s\\u0065ed": 2 }', /^2: seed: /],
  ['an unknown field after CR line endings', '# for all\rnodes: [n1]\rsede: 7\r', /^3: sede: /],
  ['a Markdown fence', '```yaml\nseed: 1\n```\n', /^1: ```/],
  ['a // comment', '// two\n{ "seed": 1 }', /^1: .*#/],
  ['a no-break space', 'seed: 1\nnodes:\u00A0[n1]\n', /^2: .*no-break/],
  ['a tab', 'schedule:\n- id: a\n\tatMs: 1\n', /^3: .*tab/],
  ['no space after a colon', 'seed: 1\ndurationMs:5\n', /^2: a space .*durationMs/],
  ['a full-width colon', 'seed：1\ndurationMs: 5\n', /^1: .*full-width/],
  ['an equals sign', 'seed = 1\ndurationMs: 5\n', /^1: .*"seed: "/],
  ['21 MiB of YAML', `title: ${'x'.repeat(20 * mebibyte)}`, /2 MiB.*21/],
  ['a million unclosed lists', `nodes: ${'['.repeat(mebibyte)}`, /nested/],
  ['deeply nested YAML lists', `nodes: ${'['.repeat(2_000)}${']'.repeat(2_000)}`, /nested/],
  ['deeply nested JSON lists', '['.repeat(mebibyte) + ']'.repeat(mebibyte), /nested/],
  ...['packet-loss', 'loss', 'drop'].map((kind): [string, string, RegExp] => [
    `the unsupported fault ${kind}`,
    step(`{ kind: ${kind}, target: all }`),
    /^2: schedule\[0\]\.fault\.kind: .*kind: latency.*jitterMs/,
  ]),
];

describe('a valid plan file', () => {
  test('takes omitted fields from the base plan, and derives its coverage from its own schedule', () => {
    const plan = readPlan(step('{ kind: kill, target: leader }'), 'p.yaml', base);
    expect(plan).toEqual({
      ...base,
      schedule: [{ id: 'a', afterMs: 0, forMs: 500, fault: { kind: 'kill', target: 'leader' } }],
      coverage: [
        { name: 'operations-ok', atLeast: 1 },
        { name: 'fault:kill', atLeast: 1 },
      ],
    });
  });

  test('does not inherit the required operation count of a longer base plan', () => {
    const { coverage } = readPlan('durationMs: 1000\n', 'p.yaml', base);
    expect(coverage).toEqual([{ name: 'operations-ok', atLeast: 1 }]);
  });

  test('may be the plan.json of an earlier run', () => {
    expect(readPlan(JSON.stringify(base, null, 2), 'plan.json', base)).toEqual(base);
  });

  test('lasts at least one election timeout', () => {
    expect(problemsOf('durationMs: 299\nelectionMs: [150, 300]\n')).toHaveLength(1);
    expect(problemsOf('durationMs: 300\n')).toEqual([]);
  });

  test('may be shorter if the lab wrote it for a run that stopped at a violation', () => {
    const stopped = { ...base, durationMs: 40 };
    expect(readPlan(JSON.stringify(stopped), 'plan.json', base)).toEqual(stopped);
  });

  test('may have CR line endings', () => {
    const plan = readPlan('# for all\rnodes: [n1]\rseed: 7\r', 'p.yaml', base);
    expect(plan).toMatchObject({ nodes: ['n1'], seed: 7 });
  });

  test('may be JSON with colons and quotes inside strings', () => {
    const id = 'a\\": "b": ';
    const schedule = [{ id, afterMs: 0, forMs: 5, fault: { kind: 'kill', target: 'all' } }];
    expect(readPlan(JSON.stringify({ schedule }), 'p.json', base).schedule).toEqual(schedule);
  });

  test('may be a plan of six hours', () => {
    const durationMs = 6 * 3_600_000;
    const fault = { kind: 'kill', target: 'leader' };
    const schedule = Array.from({ length: durationMs / 1_000 }, (_, at) => ({
      id: `s${at}`,
      afterMs: at * 1_000,
      forMs: 500,
      fault,
    }));
    const long = { ...base, durationMs, schedule };
    expect(readPlan(JSON.stringify(long, null, 2), 'plan.json', base)).toEqual(long);
  });
});

describe('an invalid plan file', () => {
  test.each(invalidPlans)('is rejected if it has %s', (_name, text, problem) => {
    expect(problemsOf(text)).toEqual([expect.stringMatching(problem)]);
  });

  test('is rejected with a specific message', () => {
    const messages = invalidPlans.map(([name, text]) => `${name}\n  ${problemsOf(text).join()}\n`);
    expectGolden(messages.join(''), new URL('testdata/plan-errors.txt', import.meta.url));
  });

  test('is rejected with the line of the invalid field', () => {
    const text =
      'nodes: [n1, n2, n3]\n\nschedule:\n  - id: a\n    afterMs: 10\n    forMs: 500\n    fault: { kind: partitoin, target: leader }\n';
    expect(problemsOf(text)).toEqual([
      expect.stringMatching(/^7: schedule\[0\]\.fault\.kind: .*'partition'/),
    ]);
  });

  test('is rejected with the line of a YAML syntax error', () => {
    expect(problemsOf('nodes: [n1, n2\nseed: 3\n')[0]).toMatch(/^[123]: /);
  });

  test('is rejected with all of its problems at once', () => {
    const text =
      'schedule:\n  - { id: a, afterMs: 90, forMs: 5, fault: { kind: pause, target: all } }\n  - { id: a, afterMs: 10, forMs: 5, fault: { kind: pause, target: all } }\n';
    expect(problemsOf(text)).toEqual([
      expect.stringMatching(/^3: schedule\[1\]\.id: .*"a"/),
      expect.stringMatching(/^3: schedule\[1\]\.afterMs: 10\b.*\b90\b/),
    ]);
  });

  test('is not quoted in full if it is huge', () => {
    const text = JSON.stringify({ ['x'.repeat(mebibyte)]: 1, nodes: Array.from({ length: 16 }, () => '?') });
    expect(() => readPlan(text, 'p.json', base)).toThrow(/^(?=[^]{100,9000}$)/);
  });
});

test.each(['.', '..'])('a node may not be named %s, which is not a folder of its own', (name) => {
  expect(problemsOf(`nodes: [n1, n2, '${name}']`)).toEqual([expect.stringMatching(/^1: nodes.*folder/)]);
  expect(problemsOf(`nodes: [n1, n2, '${name}a']`)).toEqual([]);
});

test.each([{ name: 'mixed', rate: 7 }, { keys: 2 }, {}])(
  'the workload %j gets its other fields from the base',
  (workload) => {
    expect(readPlan(JSON.stringify({ workload }), 'p.json', base).workload).toEqual({
      ...base.workload,
      ...workload,
    });
  },
);
