/** Prepares a run for a user's test, with the same run folder, cluster and checks as on the command line. */
import { join, relative } from 'node:path';
import { chooseNode } from '../course/choose-node.ts';
import { nodeRecord } from '../results/run-store/node-record.ts';
import { createRunDirectory, writePlanFile } from '../results/run-store/run-directory.ts';
import { judgeAndReport, runInto } from '../results/run-store/stored-run.ts';
import { pinsOf, hasReplayableFaults } from '../run/nemesis/pins.ts';
import { isScripted } from '../formats/history/operations.ts';
import type { Plan } from '../formats/plan/plan.ts';
import { skipLines } from '../results/report/skips.ts';
import type { RunDriver } from '../run/phases.ts';
import type { RunOutcome } from '../run/run.ts';
import { RunHistory } from './run-history.ts';
import { runningTest } from './running-test.ts';
import { choiceFrom, type NodeSettings } from './settings.ts';
import { needsWholeRun } from '../check/expected/compare-run.ts';
import { readExpectedFailures } from '../conformance/expected/read-file.ts';
import { flag } from '../support/lab-command.ts';
import { printComparison } from './print-comparison.ts';

const labCommand = 'npx raft-lab';

export interface OpenRun {
  /** The run's folder, relative to the working directory. */
  readonly directory: string;
  start(signal: AbortSignal, driver?: RunDriver): Promise<RunOutcome>;
  /** Checks the recorded history against the plan that was actually executed, and writes the reports. */
  finish(outcome: RunOutcome, plan: Plan): Promise<RunHistory>;
}

export async function openRun(settings: NodeSettings, plan: Plan): Promise<OpenRun> {
  const { env = {}, out = 'store' } = settings;
  const expected = await readExpectedFailures(settings.expectedFailures);
  const keepGoing = settings.keepGoing === true || needsWholeRun(expected);
  const choice = choiceFrom(settings);
  const chosen = await chooseNode(choice, (line) => process.stderr.write(`${line}\n`));
  const record = nodeRecord(choice, chosen, env);
  const { runId, path } = await createRunDirectory(out, nameOfTest() ?? chosen.name, plan, record);
  const directory = relative(process.cwd(), path);
  return {
    directory,
    start: (signal, driver) =>
      runInto(path, chosen, {
        plan,
        clusterOptions: { env },
        signal,
        keepGoing,
        ...(driver === undefined ? {} : { conductor: driver }),
      }),
    async finish({ history, rest, durationsMs, removed }, executed) {
      // Wait for the cluster's removal, because the nodes' logs are complete only then. An error is ignored
      // here, since the caller awaits the same promise and reports it.
      await removed.catch(() => undefined);
      if (executed !== plan) await writePlanFile(path, executed);
      const recorded = { plan: executed, history, rest };
      const hasScript = history.some(isScripted);
      const replayArguments = hasReplayableFaults(pinsOf(history))
        ? `replay ${directory}`
        : `test --plan ${join(directory, 'plan.json')}`;
      const { judgement, info } = await judgeAndReport(
        recorded,
        {
          runId,
          cluster: chosen.kind,
          node: chosen.name,
          directory,
          durationsMs,
          command: labCommand,
          // A replay cannot repeat scripted operations, because the test chose them from the nodes' responses.
          ...(!hasScript && {
            replay: [labCommand, replayArguments, ...flag('--expected-failures', expected?.file)].join(' '),
          }),
        },
        expected,
      );
      warnOnce(hasScript ? briefSkipLines(judgement.skipped) : skipLines(judgement.skipped));
      printComparison(judgement.comparison);
      return new RunHistory(recorded, judgement, info);
    },
  };
}

const warned = new Set<string>();

/**
 * Prints each line about skipped checks on standard error, once per test file. Otherwise the user would not notice it,
 * because a test runner shows no message for a passing test.
 */
function warnOnce(lines: readonly string[]): void {
  for (const line of lines) {
    if (!warned.has(line)) process.stderr.write(`raft-lab: ${line}\n`);
    warned.add(line);
  }
}

/** A scripted test exercises few checks on purpose, so the others are only named. */
function briefSkipLines(skipped: RunHistory['skipped']): string[] {
  const names = skipped.map(({ name }) => name).filter((name) => !name.includes('/'));
  return names.length === 0 ? [] : [`skipped ${names.join(', ')}: history.skipped has the reasons.`];
}

const nameCharactersMax = 60;

/** Returns the name of the running test, reduced to characters that are safe in a folder name. */
function nameOfTest(): string | undefined {
  const name = (runningTest().name ?? '')
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .slice(0, nameCharactersMax)
    .replaceAll(/^-+|-+$/g, '');
  return name === '' ? undefined : name;
}
