/**
 * Renders `junit.xml`, with one test case per checked property. A violated property is a JUnit failure. An
 * inconclusive property or a failure of the lab is a JUnit error. If the run was stopped early at a
 * violation, inconclusive properties are reported as skipped instead. Every skipped fault, property and
 * sub-check is also a skipped test case, and so is every expected failure.
 */
import { describeSkip } from '../../support/check-outcome.ts';
import type { Evidence, PropertyResult } from '../../check/property.ts';
import type { Judgement } from '../../check/verdict.ts';
import { junitXml, type JunitCase } from './junit-xml.ts';
import type { Results } from './results.ts';
import { describeProxy } from './skips.ts';
import { reportedJudgement } from '../../check/expected/compare-run.ts';
import { comparisonLines, expectedJunitCase } from './comparison.ts';

/**
 * The suite name, also used as each test case's `classname`. It must be the same in every run, because GitLab
 * and Jenkins identify a test by its class name and test name.
 */
const suite = 'raft-lab';

export function renderJunit(whole: Judgement, results: Results): string {
  const judgement = reportedJudgement(whole);
  const { run, verdict, seed, cluster, proxy, nodes, node, notes, durationsMs } = results;
  const skipped = judgement.skipped.map((check): JunitCase => ({
    name: check.name,
    outcome: 'skipped',
    message: describeSkip(check),
  }));
  const endedEarly = judgement.verdict === 'fail' && !judgement.facts.phases.has('recover');
  const expected = (judgement.comparison?.expected ?? []).map((failure) =>
    expectedJunitCase(`${failure.property}/${failure.rule ?? 'expected'}`, failure),
  );
  const cases = [
    ...judgement.properties.map((property) => testCase(property, endedEarly)),
    ...expected,
    ...skipped,
  ];
  const properties = {
    run,
    verdict,
    seed,
    cluster,
    ...(proxy && { proxy: describeProxy(proxy) }),
    nodes,
    node,
  };
  const ms = durationsMs.start + durationsMs.run + durationsMs.check;
  return junitXml(suite, ms, [
    { name: suite, ms, cases, properties, output: [...notes, ...comparisonLines(judgement.comparison)] },
  ]);
}

function testCase(property: PropertyResult, endedEarly: boolean): JunitCase {
  const { name, verdict, concern, evidence } = property;
  return {
    name,
    outcome: endedEarly && verdict === 'undecided' ? 'skipped' : outcomeOf(property),
    type: verdict === 'undecided' ? verdict : concern,
    message: evidence[0]?.summary ?? verdict,
    text: evidence.map(paragraph).join('\n\n'),
  };
}

function outcomeOf({ verdict, concern }: PropertyResult): JunitCase['outcome'] {
  if (verdict === 'pass') return 'passed';
  return verdict === 'fail' && (concern === 'safety' || concern === 'liveness') ? 'failure' : 'error';
}

function paragraph({ summary, details = [] }: Evidence): string {
  return [summary, ...details.map((line) => `  ${line}`)].join('\n');
}
