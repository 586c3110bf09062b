import type { Command } from 'commander';
import { openBrowser } from './open-browser.ts';
import { servePlayground, tutorialPath, usualPort } from '../results/serve/playground-server.ts';
import { findPyodide } from '../teach/web/runtime/pyodide-files.ts';
import { loadPlaygroundPage } from '../teach/web/playground/build-page.ts';
import { linkTo } from '../teach/web/playground/link.ts';
import { scenarios } from '../teach/web/playground/scenarios/scenarios.ts';
import { usage } from '../support/lab-error.ts';
import { mutantNamed } from '../support/mutants.ts';
import { loadTutorialSite } from './handout/tutorial-site.ts';
import { logLine } from './log-line.ts';
import { numberOption } from './option-values.ts';
import { untilStopped } from './interrupt.ts';

interface PlaygroundOptions {
  readonly port?: number;
  readonly seed?: number;
  readonly mutant?: string;
}

const tourList = scenarios.map(({ name, title }) => `  ${name.padEnd(22)}${title.en}`).join('\n');

export function definePlayground(command: Command): void {
  command
    .argument('[tour]', 'the tour to open, such as figure-8; or tutorial, to write a Raft in the browser')
    .addOption(
      numberOption('--seed <seed>', 'instead of a tour, watch the simulated run with this seed', [
        0,
        Number.MAX_SAFE_INTEGER,
      ]),
    )
    .option('--mutant <name>', 'with --seed, the mutant that the nodes run')
    .addOption(
      numberOption(
        '--port <port>',
        `the port to listen on, on localhost only (default: ${usualPort}, or a free one)`,
        [0, 65_535],
      ),
    )
    .action(playground);
}

async function playground(tour: string | undefined, options: PlaygroundOptions): Promise<void> {
  const path = pathFor(tour, options);
  const tutorial = { files: loadTutorialSite, pyodideFolder: findPyodide };
  await using server = await servePlayground(await loadPlaygroundPage(), tutorial, options.port);
  const stopped = untilStopped();
  const link = server.url + path;
  logLine(`Open ${link}  (Ctrl-C to stop)`);
  await openBrowser(link);
  if (path !== tutorialPath) logLine(`The tutorial, with an editor, is at ${server.url}${tutorialPath}`);
  else if (options.port === undefined && new URL(link).port !== String(usualPort))
    logLine(
      `Port ${usualPort} is taken. The browser shows your saved code only on the port where you wrote it.`,
    );
  await stopped;
}

function pathFor(tour: string | undefined, { seed, mutant }: PlaygroundOptions): string {
  if (seed !== undefined) {
    if (tour !== undefined) throw usage('A tour and --seed both select what to open. Use only one of them.');
    return linkTo({ seed, ...(mutant !== undefined && { mutant: mutantNamed(mutant).name }) });
  }
  if (mutant !== undefined)
    throw usage('--mutant needs --seed. bench/results/mutants.md lists a seed for each mutant.');
  if (tour === undefined) return '';
  if (tour === 'tutorial') return tutorialPath;
  if (scenarios.some(({ name }) => name === tour)) return linkTo({ scenario: tour });
  throw usage(`Unknown tour "${tour}". The tours are:\n${tourList}`);
}
