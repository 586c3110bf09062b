import type { Command } from 'commander';
import { shellWord } from '../support/shell-word.ts';
import { labCommand } from '../support/lab-command.ts';
import { numberOption } from './option-values.ts';
import { untilStopped } from './interrupt.ts';
import { logLine } from './log-line.ts';
import { openBrowser } from './open-browser.ts';

interface ServeOptions {
  readonly port: number;
  readonly open: boolean;
}

export function defineServe(command: Command): void {
  command
    .argument('[store]', 'the folder of the runs (default: store)')
    .addOption(
      numberOption(
        '--port <port>',
        'the port to listen on, on localhost only; 0 picks a free one',
        [0, 65_535],
        7_470,
      ),
    )
    .option('--open', 'open the page in a browser', false)
    .action(serve);
}

async function serve(given: string | undefined, { port, open }: ServeOptions): Promise<void> {
  const { chooseResultsFolder } = await import('../hosts/project/own-folders.ts');
  // The folder is only read, so it may belong to another account.
  const store = given ?? (await chooseResultsFolder(undefined, () => Promise.resolve(true)));
  const { requireStore, runsOf } = await import('../results/serve/stored-runs.ts');
  const { startServer } = await import('../results/serve/server.ts');
  await requireStore(store);
  await using server = await startServer({ store, port });
  const { length } = await runsOf(store);
  logLine(
    length === 0
      ? `${store} has no runs yet. To create one: ${labCommand} test --out ${shellWord(store)}`
      : `${length} ${length === 1 ? 'run' : 'runs'} in ${store}`,
  );
  logLine(`Open ${server.url}  (Ctrl-C to stop)`);
  if (open) await openBrowser(server.oneTimeLink());
  await untilStopped();
}
