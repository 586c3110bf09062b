/** Additions to `--help`: examples that can be copied, and readable defaults. */
import type { HelpConfiguration, Option } from 'commander';
import { labCommand } from '../support/lab-command.ts';

type Example = readonly [title: string, args: string];

/** An example with an empty title continues the one before it. */
export const examples: Readonly<Record<string, readonly Example[]>> = {
  verify: [
    ['Test the node in this folder, or in another one:', ''],
    ['', '~/6.5840'],
    ['In a starter, test your current step on every save, or test one step:', '--watch'],
    ['', '--step 2.3'],
    ['Test only the part that you have finished:', '--part election'],
    ['Run the test cases for a section of the paper, or one of them:', '--only 5.4'],
    ['', '--only one-vote'],
    ['Search for a failing seed for five minutes:', '--stage search --for 5m'],
    ['Test a command, a container image, or a system with its own API:', "--cmd './my-node'"],
    ['', '--image my-node:latest'],
    ['', '--adapter etcd --cmd etcd'],
    ['See a failure, in a node with a deliberate bug:', '--mutant stale-reads'],
  ],
  test: [
    ['Test the reference node for a minute, with every kind of fault:', ''],
    ['Test your node, first without faults, then with some:', "--cmd './my-node' --nemesis none --time 10"],
    ['', "--cmd './my-node' --nemesis partition,kill --time 20"],
    ['Test a container image:', '--image my-node:latest'],
    ['Repeat with new seeds for three minutes:', "--cmd './my-node' --thorough"],
    ['Run a plan that targets one kind of bug:', '--plan examples/plans/power-cut.yaml'],
    ['Watch the run in a browser, or inject the faults there by hand:', '--open'],
    ['', '--manual --open'],
  ],
  check: [
    ['Check the latest run again:', 'store/latest'],
    ['Check a history that you or Jepsen recorded:', 'history.edn --model register'],
  ],
  replay: [
    ['Repeat a failure on the node that had it:', 'store/latest/failed.scenario'],
    ['Keep a copy of the reproducer as a test in CI:', 'bug.scenario --adapter store.yaml'],
    ['', "tests/*.json --cmd './my-node' --junit junit.xml"],
    ['Inject the faults of a stored run into another build:', "store/latest --cmd './my-node'"],
    ['Look for a reproducer that needs only a single node:', 'store/latest --shrink'],
  ],
  serve: [
    ['Show the runs in ./store:', ''],
    ['Show the runs in another folder:', '/srv/runs --port 8080'],
  ],
  playground: [
    ['Start with the first election:', ''],
    ['Write your own Raft in the browser:', 'tutorial'],
    ['Watch figure 8 of the Raft paper:', 'figure-8'],
    ['Watch a simulated run with a known bug:', '--mutant votes-twice --seed 1'],
  ],
  new: [
    ['Create a starter node in Go:', 'go my-node'],
    ['Pack an autograder for lab 1:', 'gradescope --step 1 --languages python'],
  ],
  grade: [
    ['Grade a class, and write grades/index.html:', 'submissions/'],
    ['Grade in containers, with another rubric:', 'submissions/ --cluster docker --rubric course.yaml'],
    ['Split the class between two machines, and merge the results:', 'submissions/ --share 1/2 --out part-1'],
    ['', 'merge part-1 part-2 --out grades'],
    ['Grade with Slurm jobs:', "submissions/ --slurm --slurm-options '--time=2:00:00'"],
    [
      'Grade on many machines, each of which runs a worker:',
      'submissions/ --queue redis://grader.local:6379',
    ],
    ['', '--worker --queue redis://grader.local:6379'],
  ],
};

export function examplesOf(command: string): string {
  const lines = (examples[command] ?? []).flatMap(([title, args]) => [
    ...(title === '' ? [] : [`  ${title}`]),
    `    ${`${labCommand} ${command} ${args}`.trimEnd()}`,
  ]);
  return lines.length === 0 ? '' : ['', 'Examples:', ...lines].join('\n');
}

/** Shows choices and defaults without JSON quoting, and omits defaults that are booleans or empty. */
export const readableOptions: HelpConfiguration = {
  // The top-level list has no room for arguments.
  subcommandTerm: (command) =>
    command.parent?.parent ? `${command.name()} ${command.usage()}` : command.name(),
  optionDescription({ description, argChoices, defaultValue, defaultValueDescription }: Option): string {
    const isPrintable = typeof defaultValue === 'string' || typeof defaultValue === 'number';
    const defaultText = defaultValueDescription ?? (isPrintable ? String(defaultValue) : undefined);
    const remarks = [
      ...(argChoices === undefined ? [] : [argChoices.join(', ')]),
      ...(defaultText === undefined ? [] : [`default: ${defaultText}`]),
    ];
    return remarks.length === 0 ? description : `${description} (${remarks.join('; ')})`;
  },
};
