/** `raft-lab sim --course DIR --rules`: runs conformance test cases in virtual time, exactly as grading does. */
import { selectCases } from '../conformance/cases/all-cases.ts';
import {
  countResults,
  renderCaseLine,
  renderSuiteResult,
  suiteToJson,
} from '../conformance/report/render-results.ts';
import { NodeNotTestable } from '../conformance/runner/node-not-testable.ts';
import { exitCodeOf } from '../conformance/runner/suite-result.ts';
import type { TestResult } from '../conformance/runner/test-result.ts';
import { testCourseProgram } from '../sim/course/course-cases.ts';
import { LabError } from '../support/lab-error.ts';
import { inconclusiveExitCode } from './exit-codes.ts';
import { interruptSignal } from './interrupt.ts';
import { logLine, printLine } from './log-line.ts';
import { printCase, printFailure } from './print-failure.ts';
import { notTestableScreen, suiteFailure } from '../conformance/report/suite-failure.ts';
import { buildForSim, simCommand } from './sim-course-run.ts';
import type { SimCommandOptions } from './sim-options.ts';

export async function simCourseRules(
  options: SimCommandOptions & { readonly course: string },
): Promise<number> {
  const { only, json } = options;
  const cases = selectCases(only);
  using interrupt = interruptSignal('stopping');
  const { signal } = interrupt;
  const { program } = await buildForSim(options, signal);
  const results: TestResult[] = [];
  try {
    for await (const result of testCourseProgram(program, cases, signal)) {
      results.push(result);
      if (result.outcome !== 'skipped') printCase(renderCaseLine(result), options);
    }
  } catch (error) {
    if (!(error instanceof NodeNotTestable)) throw error;
    if (json) logLine(error.message);
    else printFailure(notTestableScreen(error));
    return inconclusiveExitCode;
  }
  if (signal.aborted) throw new LabError('interrupted', 'interrupted before all test cases had run');
  const command = `${simCommand(options)} --rules`;
  const failure = suiteFailure({ results, command });
  if (json) printLine(suiteToJson(results).trimEnd());
  else if (failure === undefined) printLine(`\n${renderSuiteResult(results, command)}`);
  else {
    printCase(countResults(results), options);
    printFailure(failure);
  }
  return exitCodeOf(results);
}
