import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { readHistory } from '../history/read-history.ts';
import { labCommand } from '../lab-command.ts';
import { usage } from '../lab-error.ts';
import { readStoredPlan } from '../plan/read-plan-file.ts';
import { shellWord } from '../shell-word.ts';
import { report, storedInfo } from './report.ts';

/** Then the words after it are those of `porcupine-ts check`. */
const isForeign = process.argv.some((word) => /^--model\b/.test(word));

export function defineCheck(command: Command, finish: (exitCode: number) => void): void {
  command
    .argument('<run>', 'the directory of a run, such as store/latest')
    .option('--json', 'print results.json on standard output', false)
    .option('--model <model>', 'check a history from elsewhere, with all options of porcupine-ts check')
    .allowUnknownOption(isForeign)
    .allowExcessArguments(isForeign)
    .action(async (path: string, { json, model }: { readonly json: boolean; readonly model?: string }) => {
      if (model !== undefined) {
        // The checker's own command reads the same command line, and sets the exit code.
        await import(import.meta.resolve('porcupine-ts').replace(/index(\.\w+)$/, 'cli/main$1'));
        finish(Number(process.exitCode));
        return;
      }
      const directory = path.replace(/[/\\]history\.jsonl$/, '');
      refuseForeign(directory);
      const plan = await readStoredPlan(join(directory, 'plan.json'));
      const { events, note, rest } = await readHistory(join(directory, 'history.jsonl'));
      const info = await storedInfo(directory, events);
      const notes = [...(info.notes ?? []), ...(note === undefined ? [] : [note])];
      finish(await report({ plan, history: events, rest }, { json, info: { ...info, notes } }));
    });
}

/** Jepsen and Maelstrom have a `store/latest` too. */
function refuseForeign(run: string): void {
  const history = ['history.jsonl', 'history.edn', 'history.txt', '.']
    .map((name) => join(run, name))
    .find((path) => statSync(path, { throwIfNoEntry: false })?.isFile());
  if (history === undefined || existsSync(join(run, 'plan.json'))) return;
  throw usage(
    `${run} is no run of the lab. To check a history from elsewhere, name its model: ${labCommand} check ${shellWord(history)} --model register`,
  );
}
