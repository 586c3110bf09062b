/** Renders test cases as JUnit XML for CI systems. */
import { markup, nothing, stacked, type Markup } from '../../support/escape.ts';

export interface JunitCase {
  readonly name: string;
  readonly outcome: 'passed' | 'failure' | 'error' | 'skipped';
  /**
   * `type`, `message` and `text` describe a test case that did not pass. `type` is a one-word category,
   * `message` is one sentence, and `text` is the full evidence.
   */
  readonly type?: string;
  readonly message?: string;
  readonly text?: string;
}

export interface JunitSuite {
  readonly name: string;
  readonly ms?: number;
  readonly cases: readonly JunitCase[];
  readonly properties?: Readonly<Record<string, string | number>>;
  readonly output?: readonly string[];
}

export function junitXml(name: string, ms: number, suites: readonly JunitSuite[]): string {
  const all = suites.flatMap(({ cases }) => cases);
  return stacked([
    markup`<?xml version="1.0" encoding="UTF-8"?>`,
    markup`<testsuites name="${name}" ${counts(all, ms)}>`,
    ...suites.flatMap(suiteLines),
    markup`</testsuites>`,
    nothing,
  ]).text;
}

function suiteLines({ name, ms, cases, properties = {}, output = [] }: JunitSuite): Markup[] {
  const facts = Object.entries(properties).map(
    ([fact, value]) => markup`      <property name="${fact}" value="${value}"/>`,
  );
  return [
    markup`  <testsuite name="${name}" ${counts(cases, ms)}>`,
    ...(facts.length === 0 ? [] : [markup`    <properties>`, ...facts, markup`    </properties>`]),
    ...cases.map((testCase) => markup`    ${caseLine(name, testCase)}`),
    ...(output.length === 0 ? [] : [markup`    <system-out>${output.join('\n')}</system-out>`]),
    markup`  </testsuite>`,
  ];
}

function counts(cases: readonly JunitCase[], ms: number | undefined): Markup {
  const count = (wanted: JunitCase['outcome']) => cases.filter(({ outcome }) => outcome === wanted).length;
  const time = ms === undefined ? '' : markup` time="${(ms / 1_000).toFixed(3)}"`;
  return markup`tests="${cases.length}" failures="${count('failure')}" errors="${count('error')}" skipped="${count('skipped')}"${time}`;
}

function caseLine(suite: string, { name, outcome, type = '', message = '', text = '' }: JunitCase): Markup {
  const attributes = markup`classname="${suite}" name="${name}"`;
  if (outcome === 'passed') return markup`<testcase ${attributes}/>`;
  const why = markup`message="${message}"`;
  const inner =
    outcome === 'skipped'
      ? markup`<skipped ${why}/>`
      : markup`<${outcome} type="${type}" ${why}>${text}</${outcome}>`;
  return markup`<testcase ${attributes}>${inner}</testcase>`;
}
