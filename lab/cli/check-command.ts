import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { readHistory } from '../formats/history/read-history.ts';
import { failedScenarioFile } from '../results/report/failed-scenario.ts';
import { labCommand } from '../support/lab-command.ts';
import { usage } from '../support/lab-error.ts';
import { readStoredPlan } from '../formats/plan/read-plan-file.ts';
import { shellWord } from '../support/shell-word.ts';
import { checkRun } from '../stages/check-run.ts';
import { logLine } from './log-line.ts';
import { printRun, storedInfo } from './report.ts';
import { openExpectedFailures } from './expected-failures.ts';
import { addExpectedFailuresOptions, type ExpectedFailuresOptions } from './run-options.ts';

/**
 * True if `--model` was passed to check another tool's history. The arguments are then forwarded to
 * `porcupine-ts check`, so unknown flags and extra arguments must be allowed.
 */
const isForeign = process.argv.some((word) => /^--model\b/.test(word));

interface CheckOptions extends ExpectedFailuresOptions {
  readonly json: boolean;
  readonly model?: string;
}

export function defineCheck(command: Command, finish: (exitCode: number) => void): void {
  addExpectedFailuresOptions(command)
    .argument('<run>', 'the directory of a run, such as store/latest')
    .option('--json', 'print results.json on standard output', false)
    .option('--model <model>', 'check an external history; accepts all options of porcupine-ts check')
    .allowUnknownOption(isForeign)
    .allowExcessArguments(isForeign)
    .action(async (path: string, { json, model, ...options }: CheckOptions) => {
      if (model !== undefined) {
        if (options.expectedFailures !== undefined)
          throw usage(
            '--expected-failures applies only to a run of the lab, so it cannot be combined with --model.',
          );
        // The checker's command line parses process.argv itself, and sets process.exitCode.
        await import(import.meta.resolve('porcupine-ts').replace(/index(\.\w+)$/, 'cli/main$1'));
        finish(Number(process.exitCode));
        return;
      }
      const expected = await openExpectedFailures(options);
      const directory = path.replace(/[/\\]history\.jsonl(\.gz)?$/, '');
      refuseForeign(directory);
      const plan = await readStoredPlan(join(directory, 'plan.json'));
      const { events, note, rest } = await readHistory(join(directory, 'history.jsonl'));
      const info = await storedInfo(directory, events);
      const notes = [...(info.notes ?? []), ...(note === undefined ? [] : [note])];
      const checked = await checkRun(
        { plan, history: events, rest },
        { ...info, notes, hasScenarioFile: existsSync(join(directory, failedScenarioFile)) },
        { expected, logLine },
      );
      finish(await printRun(checked, { json, expected }));
    });
}

/**
 * Throws a usage error that suggests `--model` if `run` is another tool's history. This mix-up is easy,
 * because Jepsen and Maelstrom also write to `store/latest`.
 */
function refuseForeign(run: string): void {
  const history = ['history.jsonl', 'history.edn', 'history.txt']
    .flatMap((name) => [name, `${name}.gz`])
    .concat('.')
    .map((name) => join(run, name))
    .find((path) => statSync(path, { throwIfNoEntry: false })?.isFile());
  if (history === undefined || existsSync(join(run, 'plan.json'))) return;
  throw usage(
    `${run} is not a Raft Lab run. Unpack a run that is compressed. To check an external history, specify its model: ${labCommand} check ${shellWord(history)} --model register`,
  );
}
