/**
 * What a reader does on each page: saves the blocks marked `file=NAME`, and runs the commands of the `sh` blocks. In
 * Start and Test, a command of a `console` block runs too if its output shows a verdict, which it must then reach.
 */
import { stepsIn } from './console.ts';
import { commandCellsIn, commandsIn, everyPage, fencesIn, type Fence } from './markdown.ts';

export interface ShellCommand {
  readonly command: string;
  readonly status: number;
  readonly output: RegExp;
}

export type Action = ShellCommand | { readonly file: string; readonly text: string };

export interface Walkthrough {
  readonly page: string;
  readonly actions: readonly Action[];
}

const passes = { status: 0, output: /^PASS /m };
const fails = { status: 1, output: /^FAIL /m };

/** The first match applies. Every other command of an `sh` block must exit with 0. */
const results: readonly (readonly [RegExp, Omit<ShellCommand, 'command'>])[] = [
  [/ new .* verify /, { status: 3, output: /^\? substep 1\.1a /m }],
  [/ --expected-failures /, { status: 0, output: /^PASS .* 1 expected failure/m }],
  [/ --mutant /, fails],
  [/raft-lab (?:verify|test|replay \S+\.scenario)\b/, passes],
  [/ grade class --step 1$/, { status: 0, output: /^ada +20 of 20\s+ben +15 of 20.*\ncleo +5 of 20/m }],
  [/ grade dana /, { status: 0, output: /\b24 of 30\b/ }],
  [/ grade merge /, { status: 0, output: /\b7 of 7\b/ }],
];

/**
 * Patterns of the commands that this test skips, keyed by the file that runs them instead. Some of these
 * commands need extra infrastructure, such as Slurm or a container engine.
 */
export const runElsewhere: Readonly<Record<string, RegExp>> = {
  '.ci/run': /^make test$/,
  'examples/__tests__/released.system.test.ts': /^make released /,
  'examples/__tests__/sample-service.system.test.ts': / --adapter |^go build /,
  'lab/cli/__tests__/installed.system.test.ts': /raft-lab playground\b/,
  'lab/teach/stages/course-tests-stage.system.test.ts': / --stage course-tests /,
  'lab/cli/__tests__/ordinary-user-jepsen.system.test.ts': /^make jepsen$/,
  'lab/cli/__tests__/queue.system.test.ts': / --queue |_REDIS_PASSWORD=/,
  'lab/cli/__tests__/serve.system.test.ts': /raft-lab serve$/,
  'lab/cli/__tests__/play.browser.system.test.ts': / --open$/,
  'lab/cli/shrink.system.test.ts': / --shrink$/,
  'docs/__tests__/tutorial.system.test.ts': /^\.\.\/raft-lab verify/,
  'lab/cli/__tests__/slurm.system.test.ts': / --slurm /,
  'lab/teach/grade/outputs/outputs.test.ts': /\/autograder\//,
  'lab/cli/__tests__/command-in-image.system.test.ts': / --image /,
};

export function actionsIn(fence: Fence): Action[] {
  const { language, marks, text } = fence;
  const file = marks.find((mark) => mark.startsWith('file='))?.slice('file='.length);
  if (file !== undefined) return [{ file, text }];
  if (language === 'sh')
    return commandsIn(fence).map((command) => ({
      command,
      ...(results.find(([pattern]) => pattern.test(command))?.[1] ?? { status: 0, output: /^/ }),
    }));
  if (language !== 'console' || !/^(?:start|test)\//.test(fence.file)) return [];
  return stepsIn(text).flatMap(({ command, output }) =>
    [passes, fails].filter((result) => result.output.test(output)).map((result) => ({ command, ...result })),
  );
}

/**
 * The Chinese pages have the same commands. The examples of `--help` are only parsed, by `commands.test.ts`. The guides
 * to CI and Jest need a container engine, and are followed in a project of their own (`guide-project.ts`). The pages
 * of the assignment need an engine and the reader's own node, so their commands are only parsed too.
 */
const pages = [
  '../README.md',
  ...everyPage().filter(
    (page) => !/^(?:\.\.\/|zh\/|reference\/commands|test\/(?:ci|jest)\.md|\w+\/assignment\.md)/.test(page),
  ),
];

/** A page may use a file that the reader has saved on another page. */
const savedFiles = pages
  .flatMap(fencesIn)
  .flatMap(actionsIn)
  .filter((each) => 'file' in each);

/** Returns the pages that have a wanted command, with only those commands. */
export function walkthroughs(isWanted: (command: string, page: string) => boolean): Walkthrough[] {
  return pages.flatMap((page) => {
    const all = [...fencesIn(page), ...(page === '../README.md' ? commandCellsIn(page) : [])].flatMap(
      actionsIn,
    );
    const usesSavedFile = (command: string): boolean =>
      all.some((each) => 'file' in each && command.includes(` ${each.file}`));
    const runsHere = (command: string): boolean =>
      usesSavedFile(command) || !Object.values(runElsewhere).some((pattern) => pattern.test(command));
    const actions = all.filter(
      (each) => 'file' in each || (runsHere(each.command) && isWanted(each.command, page)),
    );
    return actions.some((each) => 'command' in each) ? { page, actions: [...savedFiles, ...actions] } : [];
  });
}
