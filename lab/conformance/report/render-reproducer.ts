/** A small test and its result as text for a terminal, and as JUnit. Pure. */
import { describeExamined, describeSkip } from '../../support/check-outcome.ts';
import { junitXml, type JunitCase } from '../../results/report/junit-xml.ts';
import { renderConversation, renderSkip } from './render-results.ts';
import { describeRule } from '../../check/invariants/catalogue.ts';
import type { Scenario } from '../steps/steps.ts';
import { describeInconclusive, raftRuleOf, type CheckName } from '../harness/outcome.ts';
import type { TestResult } from '../runner/test-result.ts';
import { describeSteps } from './describe-steps.ts';

const msPerSecond = 1_000;

export function renderSteps({ steps }: Pick<Scenario, 'steps'>): string {
  return describeSteps(steps)
    .map((line, at) => `${String(at + 1).padStart(3)}. ${line}`)
    .join('\n');
}

/** The result, after the steps. */
export function renderPlay(play: TestResult<CheckName>, ms: number): string {
  const took = `(${(ms / msPerSecond).toFixed(1)} s)`;
  switch (play.outcome) {
    case 'passed':
      return `ok    n1 did what a right node does ${took}\n      examined ${describeExamined(play.examined)}`;
    case 'failed': {
      const rule = raftRuleOf(play.rule);
      return [
        `FAIL  ${play.seen} ${took}`,
        ...(rule === undefined ? [] : [`      ${describeRule(rule)}`]),
        ...renderConversation(play.transcript).map((line) => `      ${line}`),
      ].join('\n');
    }
    case 'skipped':
      return renderSkip(`no violation was seen, but this is no pass ${took}`, play.skipped);
    case 'inconclusive':
      return `?     ${describeInconclusive(play)} ${took}`;
  }
}

export interface PlayedFile {
  readonly file: string;
  readonly play: TestResult<CheckName>;
  readonly ms: number;
}

/** As in docs/results.md. */
export function exitCodeOfPlays(played: readonly PlayedFile[]): 0 | 1 | 3 {
  const having = (outcome: TestResult['outcome']): boolean =>
    played.some(({ play }) => play.outcome === outcome);
  return having('failed') ? 1 : having('inconclusive') || having('skipped') ? 3 : 0;
}

export function playsToJunit(played: readonly PlayedFile[]): string {
  const ms = played.reduce((sum, one) => sum + one.ms, 0);
  const cases = played.map(({ file: name, play }): JunitCase => {
    if (play.outcome === 'passed') return { name, outcome: 'passed' };
    if (play.outcome === 'skipped') return { name, outcome: 'skipped', message: describeSkip(play.skipped) };
    if (play.outcome === 'inconclusive')
      return { name, outcome: 'error', type: 'undecided', message: describeInconclusive(play) };
    const text = renderConversation(play.transcript).join('\n');
    return { name, outcome: 'failure', type: play.rule, message: play.seen, text };
  });
  return junitXml('raft-lab again', ms, [{ name: 'raft-lab again', ms, cases }]);
}
