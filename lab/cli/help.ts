/** Additions to `--help`: examples that can be typed as they stand, and readable defaults. */
import type { HelpConfiguration, Option } from 'commander';
import { labCommand } from '../support/lab-command.ts';

type Example = readonly [what: string, args: string];

const examples: Readonly<Record<string, readonly Example[]>> = {
  test: [
    ['The reference node, for a minute, under every fault:', ''],
    ['Your own node, first without faults, then under some:', "--cmd './my-node' --nemesis none --time 10"],
    ['', "--cmd './my-node' --nemesis partition,kill --time 20"],
    ['An image, in containers:', '--image my-node:latest'],
    ['Several runs, as many as are worth their time:', "--cmd './my-node' --thorough"],
    ['A plan that hunts one kind of bug:', '--plan examples/plans/power-cut.yaml'],
    ['Watched in a browser:', '--open'],
  ],
  check: [
    ['The newest run, judged again:', 'store/latest'],
    ['A history that you recorded, or Jepsen:', 'history.edn --model register'],
  ],
  replay: [
    ['The newest run again, on the same node:', 'store/latest'],
    ['The same faults, on a mended build:', "store/latest --cmd './my-node'"],
  ],
  serve: [
    ['The runs of ./store:', ''],
    ['Those of another place:', '/srv/runs --port 8080'],
  ],
  play: [
    ['The reference node:', '--open'],
    ['Your own, three of them:', "--cmd './my-node' --nodes 3"],
    ['One that forgets a rule:', '--mutant stale-reads --keep-going'],
  ],
  new: [['A node of your own, in Go:', 'go my-node']],
  doctor: [
    ['Your own node, call by call:', "--cmd './my-node'"],
    ['An image, with a variable of its own:', '--image my-node:latest --env LOG=debug'],
  ],
  rules: [
    ['Your own node, every rule:', "--cmd './my-node'"],
    ['One section of the paper, or one rule, while you write it:', "--cmd './my-node' --only 5.4"],
    ['', "--cmd './my-node' --only one-vote"],
    ['Then five minutes among right nodes, under faults:', "--cmd './my-node' --for 5m"],
    ['A wrong node:', '--mutant votes-twice'],
  ],
  shrink: [
    ['The newest run, with the node that it tested:', 'store/latest'],
    ['Into a file of your own:', 'store/latest --out tests/lost-vote.json'],
  ],
  again: [
    ['With the node that showed the mistake:', 'my-bug.json'],
    ['With another one, or a mended build:', "my-bug.json --cmd './my-node'"],
    ['In CI:', "tests/*.json --cmd './my-node' --junit junit.xml"],
  ],
  drill: [
    ['Your own node, up to what to mend first:', "--cmd './my-node'"],
    ['One part alone, from its beginning:', "--cmd './my-node' --part election"],
  ],
  grade: [
    ['A class, into grades/index.html:', 'submissions/'],
    ['In containers, by another rubric:', 'submissions/ --cluster docker --rubric course.yaml'],
    ['On two machines, and joined afterwards:', 'submissions/ --share 1/2 --out part-1'],
    ['', 'merge part-1 part-2 --out grades'],
    ['As jobs of Slurm:', "submissions/ --slurm --slurm-options '--time=2:00:00'"],
    ['On many machines, each with a raft-lab worker:', 'submissions/ --queue redis://grader.local:6379'],
  ],
  worker: [['This machine, with two tasks at a time:', '--queue redis://grader.local:6379']],
  sim: [
    ['Five hundred runs of a minute each:', '--seeds 500'],
    ['One of them again, with its report:', '--seed 17'],
    ['A core with a broken rule:', '--mutant forgets-vote'],
  ],
};

export function examplesOf(command: string): string {
  const lines = (examples[command] ?? []).flatMap(([what, args]) => [
    ...(what === '' ? [] : [`  ${what}`]),
    `    ${`${labCommand} ${command} ${args}`.trimEnd()}`,
  ]);
  return ['', 'Examples:', ...lines].join('\n');
}

/** Choices and defaults in plain words. An option that is off or empty by default needs none. */
export const readableOptions: HelpConfiguration = {
  subcommandTerm: (command) => `${command.name()} ${command.usage()}`,
  optionDescription({ description, argChoices, defaultValue, defaultValueDescription }: Option): string {
    const isSaid = typeof defaultValue === 'string' || typeof defaultValue === 'number';
    const usual = defaultValueDescription ?? (isSaid ? String(defaultValue) : undefined);
    const remarks = [
      ...(argChoices === undefined ? [] : [argChoices.join(', ')]),
      ...(usual === undefined ? [] : [`default: ${usual}`]),
    ];
    return remarks.length === 0 ? description : `${description} (${remarks.join('; ')})`;
  },
};
