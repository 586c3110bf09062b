/** A small test and its result as text for a terminal, and as JUnit. Pure. */
import { describeExamined, describeSkip } from '../../support/check-outcome.ts';
import { junitXml, type JunitCase } from '../../results/report/junit-xml.ts';
import { renderConversation, renderSkip } from './render-results.ts';
import { describeRule } from '../../check/invariants/catalogue.ts';
import { ruleOf, type PlayedTest } from '../reproducer/reproducer.ts';
import type { Play } from '../steps/runner.ts';
import { describeSteps } from './describe-steps.ts';

const msPerSecond = 1_000;

export function renderSteps({ steps }: Pick<PlayedTest, 'steps'>): string {
  return describeSteps(steps)
    .map((line, at) => `${String(at + 1).padStart(3)}. ${line}`)
    .join('\n');
}

/** The result, after the steps. */
export function renderPlay(play: Play, ms: number): string {
  const took = `(${(ms / msPerSecond).toFixed(1)} s)`;
  switch (play.outcome) {
    case 'kept':
      return `ok    n1 did what a right node does ${took}\n      examined ${describeExamined(play.examined)}`;
    case 'broken': {
      const rule = ruleOf(play.mistake);
      return [
        `FAIL  ${play.seen} ${took}`,
        ...(rule === undefined ? [] : [`      ${describeRule(rule)}`]),
        ...renderConversation(play.conversation).map((line) => `      ${line}`),
      ].join('\n');
    }
    case 'undecided':
      if (play.skipped !== undefined)
        return renderSkip(`no violation was seen, but this is no pass ${took}`, play.skipped);
      return `?     it could not be played to its end: ${play.why} ${took}`;
  }
}

export interface PlayedFile {
  readonly file: string;
  readonly play: Play;
  readonly ms: number;
}

/** As in docs/results.md. */
export function exitCodeOfPlays(played: readonly PlayedFile[]): 0 | 1 | 3 {
  const having = (outcome: Play['outcome']): boolean => played.some(({ play }) => play.outcome === outcome);
  return having('broken') ? 1 : having('undecided') ? 3 : 0;
}

export function playsToJunit(played: readonly PlayedFile[]): string {
  const ms = played.reduce((sum, one) => sum + one.ms, 0);
  const cases = played.map(({ file: name, play }): JunitCase => {
    if (play.outcome === 'kept') return { name, outcome: 'passed' };
    if (play.outcome === 'undecided' && play.skipped !== undefined)
      return { name, outcome: 'skipped', message: describeSkip(play.skipped) };
    if (play.outcome === 'undecided') return { name, outcome: 'error', type: 'undecided', message: play.why };
    const text = renderConversation(play.conversation).join('\n');
    return { name, outcome: 'failure', type: play.mistake, message: play.seen, text };
  });
  return junitXml('raft-lab again', ms, [{ name: 'raft-lab again', ms, cases }]);
}
