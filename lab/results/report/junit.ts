/**
 * Renders `junit.xml`, with one test case per property. A violation is a failure. An inconclusive property or
 * a lab failure is an error, except that inconclusive properties are skipped if the run was stopped early at
 * a violation. Every skipped fault, property and sub-check is a skipped test case.
 */
import { describeSkip } from '../../support/check-outcome.ts';
import type { Evidence, PropertyResult } from '../../check/property.ts';
import type { Judgement } from '../../check/verdict.ts';
import { junitXml, type JunitCase } from './junit-xml.ts';
import type { Results } from './results.ts';
import { describeProxy } from './skips.ts';

/** GitLab and Jenkins identify a test by class and name, so the class must be the same in every run. */
const suite = 'raft-lab';

export function renderJunit(judgement: Judgement, results: Results): string {
  const { run, verdict, seed, cluster, proxy, nodes, node, notes, durationsMs } = results;
  const skipped = judgement.skipped.map((check): JunitCase => ({
    name: check.name,
    outcome: 'skipped',
    message: describeSkip(check),
  }));
  const endedEarly = judgement.verdict === 'fail' && !judgement.facts.phases.has('recover');
  const cases = [...judgement.properties.map((property) => testCase(property, endedEarly)), ...skipped];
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
  return junitXml(suite, ms, [{ name: suite, ms, cases, properties, output: notes }]);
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
