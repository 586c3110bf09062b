import { describe, expect, test } from '@jest/globals';
import { drawPlan } from './draw-plan.ts';
import { PlanError, readPlan } from './read-plan.ts';

const base = drawPlan({ seed: 1, nodes: 5, durationMs: 10_000, kinds: [], rate: 100 });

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

describe('a plan file', () => {
  test('completes what it leaves out from the command line, and has coverage needs of its own schedule', () => {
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

  test('that is shorter than the command line wants does not need the operations of the longer run', () => {
    const { coverage } = readPlan('durationMs: 1000\n', 'p.yaml', base);
    expect(coverage).toEqual([{ name: 'operations-ok', atLeast: 1 }]);
  });

  test('may be the plan.json of an earlier run', () => {
    expect(readPlan(JSON.stringify(base, null, 2), 'plan.json', base)).toEqual(base);
  });

  test('with a mistake is refused with the line it stands on', () => {
    const text =
      'nodes: [n1, n2, n3]\n\nschedule:\n  - id: a\n    afterMs: 10\n    forMs: 500\n    fault: { kind: partitoin, target: leader }\n';
    expect(problemsOf(text)).toEqual([
      expect.stringMatching(/^7: schedule\[0\]\.fault\.kind: .*'partition'/),
    ]);
  });

  test('that is no YAML is refused with the line', () => {
    expect(problemsOf('nodes: [n1, n2\nseed: 3\n')[0]).toMatch(/^[123]: /);
  });

  test.each([
    ['an unknown field', 'sede: 3\n', '1: sede: there is no such field'],
    [
      'a missing field',
      'schedule:\n  - id: a\n    afterMs: 1\n    fault: { kind: pause, target: all }\n',
      '2: schedule[0].forMs: is missing',
    ],
    [
      'a shape too large for the cluster',
      'nodes: [n1, n2, n3]\n' + step('{ kind: partition, shape: bridge, cut: hold }'),
      '3: schedule[0].fault: bridge needs at least five nodes; with 3 it is another shape or none',
    ],
    [
      'a stranger',
      step('{ kind: kill, target: n9 }'),
      '2: schedule[0].fault.target: n9 is not one of the nodes n1, n2, n3, n4, n5',
    ],
    [
      'a target that is none',
      step('{ kind: kill, target: "leader!" }'),
      expect.stringMatching(/^2: schedule\[0\]\.fault\.target: a target is leader, /),
    ],
    [
      'a step after the end',
      step('{ kind: kill, target: all }', 'afterMs: 9800, forMs: 500'),
      '2: schedule[0].forMs: the step ends 10300 ms after the start, and the run lasts 10000 ms (durationMs)',
    ],
    [
      'a one-way cut without direction',
      step('{ kind: partition, shape: one-way, target: leader, cut: hold }'),
      '2: schedule[0].fault: one-way needs a direction: inbound or outbound',
    ],
    [
      'an impatient recovery',
      'recoverWithinMs: 100\n',
      '1: recoverWithinMs: must be at least 10 × the longest election timeout (3000)',
    ],
    [
      'voters from elsewhere',
      'voters: [n1, n7]\n',
      '1: voters: n7 is not one of the nodes n1, n2, n3, n4, n5',
    ],
  ])('%s is refused', (_name, text, problem) => {
    expect(problemsOf(text)).toEqual([problem]);
  });

  test('in seconds would try nothing, and is refused before it runs', () => {
    const inSeconds = 'durationMs: 5\n' + step('{ kind: kill, target: all }', 'afterMs: 1, forMs: 1');
    expect(problemsOf(inSeconds)).toEqual([
      '1: durationMs: a run of 5 milliseconds is over before an election (300); did you mean 5000?',
    ]);
    expect(problemsOf('durationMs: 299\nelectionMs: [150, 300]\n')).toHaveLength(1);
    expect(problemsOf('durationMs: 300\n')).toEqual([]);
  });

  test('may be as short as a run that a violation ended, if the lab wrote it', () => {
    const stopped = { ...base, durationMs: 40 };
    expect(readPlan(JSON.stringify(stopped), 'plan.json', base)).toEqual(stopped);
  });

  test('says everything that is wrong at once', () => {
    const text =
      'schedule:\n  - { id: a, afterMs: 90, forMs: 5, fault: { kind: pause, target: all } }\n  - { id: a, afterMs: 10, forMs: 5, fault: { kind: pause, target: all } }\n';
    expect(problemsOf(text)).toEqual([
      '3: schedule[1].id: "a" names two steps',
      '3: schedule[1].afterMs: 10 is before the step above it (90); put steps in the order of their times',
    ]);
  });
});

describe('a plan file that was not saved as it was written', () => {
  test.each([
    ['is empty', ''],
    ['has only comments', '# lost answers\n'],
    ['has no field', '{}'],
  ])('and %s does not stand for a drawn plan', (_name, text) => {
    expect(problemsOf(text)).toEqual(['undefined: the plan is empty']);
  });

  test.each([
    ['YAML', 'seed: 1\nseed: 2\n', '2'],
    ['JSON', '{ "seed": 1,\n  "seed": 2 }', '2'],
    ['JSON with another spelling', '{ "seed": 1,\n  "s\\u0065ed": 2 }', '2'],
  ])('has no field twice, in %s', (_name, text, line) => {
    expect(problemsOf(text)).toEqual([`${line}: seed: is there twice`]);
  });

  test('is read when its lines end as on old machines', () => {
    const plan = readPlan('# for all\rnodes: [n1]\rseed: 7\r', 'p.yaml', base);
    expect(plan).toMatchObject({ nodes: ['n1'], seed: 7 });
    expect(problemsOf('# for all\rnodes: [n1]\rsede: 7\r')).toEqual(['3: sede: there is no such field']);
  });

  test.each([
    ['```yaml\nseed: 1\n```\n', '1: ``` belongs to the page'],
    ['// two\n{ "seed": 1 }', '1: a comment begins with #'],
    ['seed: 1\nnodes:\u00A0[n1]\n', '2: a no-break space follows the colon'],
  ])('is refused with what was overlooked: %j', (text, problem) => {
    expect(problemsOf(text)).toEqual([expect.stringContaining(problem)]);
  });

  test('is JSON with colons and quotes in its text', () => {
    const id = 'a\\": "b": ';
    const schedule = [{ id, afterMs: 0, forMs: 5, fault: { kind: 'kill', target: 'all' } }];
    expect(readPlan(JSON.stringify({ schedule }), 'p.json', base).schedule).toEqual(schedule);
  });
});

describe('a plan file that is too much', () => {
  const mebibyte = 2 ** 20;
  test.each([
    ['one line', `title: ${'x'.repeat(20 * mebibyte)}`, 'the plan is no JSON, and as YAML it may have 2 MiB, not 21'],
    ['lists in lists', `nodes: ${'['.repeat(mebibyte)}`, 'lists and fields are nested too deeply'],
    ['as many, closed', `nodes: ${'['.repeat(2_000)}${']'.repeat(2_000)}`, 'lists and fields are nested too deeply'],
    ['JSON lists in lists', '['.repeat(mebibyte) + ']'.repeat(mebibyte), 'lists and fields are nested too deeply'],
  ])('is refused, with %s', (_name, text, problem) => {
    expect(problemsOf(text)).toEqual([expect.stringContaining(problem)]);
  }); // prettier-ignore

  test('is not printed whole', () => {
    const text = JSON.stringify({ ['x'.repeat(mebibyte)]: 1, nodes: Array.from({ length: 16 }, () => '?') });
    expect(() => readPlan(text, 'p.json', base)).toThrow(/^(?=[^]{100,9000}$)/);
  });
});

test('the longest plans that the lab draws are read back', () => {
  const durationMs = 6 * 3_600_000;
  const long = drawPlan({ seed: 1, nodes: 5, durationMs, kinds: ['kill'], rate: 100 });
  expect(long.schedule.length).toBeGreaterThan(10_000);
  expect(readPlan(JSON.stringify(long, null, 2), 'plan.json', base)).toEqual(long);
});

test.each(['packet-loss', 'loss', 'drop'])('the fault %s gets a word on what to write instead', (kind) => {
  expect(problemsOf(step(`{ kind: ${kind}, target: all }`))).toEqual([
    expect.stringMatching(/^2: schedule\[0\]\.fault\.kind: packets cannot be lost.*latency with jitter/),
  ]);
});
