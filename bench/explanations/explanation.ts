/** Reads from a failure's screen what it tells the user. Only the text counts, and not the fields of a result. */
import { describeRule, raftRuleNames, raftRules, type RaftRuleName } from '../../lab/check/rules/rules.ts';

import type { FailureScreen } from '../../lab/results/report/failure-screen.ts';
import { renderFailure } from '../../lab/results/report/render-failure.ts';
import { rowsOf } from '../../lab/results/report/wrapped.ts';
import { briefScreen, failureLinesMax } from '../../lab/results/report/brief-screen.ts';

export interface Explanation {
  readonly check: string | undefined;
  readonly rule: RaftRuleName | undefined;
  /** The rows of the terminal. */
  readonly screen: readonly string[];
  /** The events that prove the failure. */
  readonly keySteps: number;
  /** The CPU time of the step or stage that failed. */
  readonly seconds: number;
  /** Only a student's node has these. */
  readonly step?: string;
  readonly linksLaterStep?: boolean;
  readonly markedMethods?: readonly string[];
  readonly faultyMethod?: string;
}

const columns = 100;

const wordings = raftRuleNames.flatMap((rule) =>
  [describeRule(rule), raftRules[rule].correct.en].map((text) => [text, rule] as const),
);

export function readScreen(screen: FailureScreen): Pick<Explanation, 'rule' | 'screen' | 'keySteps'> {
  const [, stated = ''] = screen.facts?.find(([label]) => label === 'rule') ?? [];
  return {
    rule: wordings.find(([text]) => stated.includes(text.replace(/\.$/, '')))?.[1],
    keySteps: screen.steps?.filter(({ isKey }) => isKey === true).length ?? 0,
    screen: renderFailure(briefScreen(screen), { columns, lines: failureLinesMax })
      .split('\n')
      .flatMap((line) => (line === '' ? line : rowsOf(line, columns))),
  };
}
