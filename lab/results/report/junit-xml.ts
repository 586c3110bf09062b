/** Renders test cases as JUnit XML for CI systems. */
import { escaped } from '../../support/escape.ts';

export interface JunitCase {
  readonly name: string;
  readonly outcome: 'passed' | 'failure' | 'error' | 'skipped';
  /**
   * These three fields describe a test case that did not pass. `type` is a one-word category, `message` is
   * one sentence, and `text` is the full evidence.
   */
  readonly type?: string;
  readonly message?: string;
  readonly text?: string;
}

export interface TestSuite {
  readonly name: string;
  readonly ms?: number;
  readonly cases: readonly JunitCase[];
  readonly properties?: Readonly<Record<string, string | number>>;
  readonly output?: readonly string[];
}

export function junitXml(name: string, ms: number, suites: readonly TestSuite[]): string {
  const all = suites.flatMap(({ cases }) => cases);
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="${escaped(name)}" ${counts(all, ms)}>`,
    ...suites.flatMap(suiteLines),
    '</testsuites>',
    '',
  ].join('\n');
}

function suiteLines({ name, ms, cases, properties = {}, output = [] }: TestSuite): string[] {
  const facts = Object.entries(properties).map(
    ([fact, value]) => `      <property name="${fact}" value="${escaped(String(value))}"/>`,
  );
  return [
    `  <testsuite name="${escaped(name)}" ${counts(cases, ms)}>`,
    ...(facts.length === 0 ? [] : ['    <properties>', ...facts, '    </properties>']),
    ...cases.map((testCase) => `    ${caseLine(name, testCase)}`),
    ...(output.length === 0 ? [] : [`    <system-out>${escaped(output.join('\n'))}</system-out>`]),
    '  </testsuite>',
  ];
}

function counts(cases: readonly JunitCase[], ms: number | undefined): string {
  const count = (wanted: JunitCase['outcome']) => cases.filter(({ outcome }) => outcome === wanted).length;
  const time = ms === undefined ? '' : ` time="${(ms / 1_000).toFixed(3)}"`;
  return `tests="${cases.length}" failures="${count('failure')}" errors="${count('error')}" skipped="${count('skipped')}"${time}`;
}

function caseLine(suite: string, { name, outcome, type = '', message = '', text = '' }: JunitCase): string {
  const attributes = `classname="${escaped(suite)}" name="${escaped(name)}"`;
  if (outcome === 'passed') return `<testcase ${attributes}/>`;
  const why = `message="${escaped(message)}"`;
  const inner =
    outcome === 'skipped'
      ? `<skipped ${why}/>`
      : `<${outcome} type="${type}" ${why}>${escaped(text)}</${outcome}>`;
  return `<testcase ${attributes}>${inner}</testcase>`;
}
