/** Reports the results of checks as their stages do, without a node or files. */
import { ranApiChecks } from '../api/report-api.ts';
import type { ExpectedFailures } from '../../check/expected/expected-failures.ts';
import { renderFailure } from '../../results/report/render-failure.ts';
import { checksToJson } from '../../stages/checks/checks-json.ts';
import { checksPage } from '../../stages/checks/checks-page.ts';
import { concludeChecks, type ConcludedChecks } from '../../stages/checks/conclude-checks.ts';
import { screenOf } from '../../stages/findings.ts';
import { asRequired, exitCodeOf } from '../../stages/result.ts';
import { verdictOf } from '../../stages/run-stages.ts';
import { toJunit } from '../../stages/stage-junit.ts';
import { commandNode } from '../../stages/testdata/nodes.ts';
import type { ApiResult } from '../api/api-result.ts';
import type { CheckName } from '../harness/outcome.ts';
import { caseFormat, ranCases, reportedCase } from '../report/report-cases.ts';
import { caseKind } from '../fixture/expected-results.ts';
import type { CaseResult } from '../fixture/case-result.ts';

const node = commandNode('node');

type CaseOptions = NonNullable<Parameters<typeof ranCases>[1]> & { readonly report?: string };

export function concludedCases(results: readonly CaseResult[], options: CaseOptions = {}): ConcludedChecks {
  const linksOf = ({ name }: CaseResult) => ({ replay: `raft-lab verify --only ${name}` });
  return concludeChecks(node, options, ranCases(results, { linksOf, ...options }), options.report);
}

export function concludedApi(results: readonly ApiResult[], expected?: ExpectedFailures): ConcludedChecks {
  return concludeChecks(node, { expected }, ranApiChecks(results, { replay: 'raft-lab verify --stage api' }));
}

export function exitCodeOfApi(results: readonly ApiResult[]): number {
  return exitCodeOf(asRequired(concludedApi(results)));
}

/** Returns the screen, or the stage's line if there is none. */
export function terminalOf({ checks, summary }: ConcludedChecks): string {
  const screen = screenOf({ checks });
  return screen === undefined ? summary : renderFailure(screen);
}

export function casesPage(results: readonly CaseResult[], options?: CaseOptions, name = 'a node'): string {
  return checksPage(concludedCases(results, options), name, { format: caseFormat });
}

export function jsonOf(stage: ConcludedChecks): unknown {
  return JSON.parse(checksToJson(stage));
}

export function casesJunit(results: readonly CaseResult<CheckName>[], expected?: ExpectedFailures): string {
  const describe = (result: CaseResult<CheckName>) => reportedCase(result);
  const { checks } = concludeChecks(node, { expected }, { kind: caseKind, results, describe });
  const stage = { name: 'conformance', ms: 1, checks, summary: '', evidence: undefined };
  return toJunit(verdictOf([stage]));
}
