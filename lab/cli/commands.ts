/** The commands by name. The help needs no more than this; the module of a command is loaded when it is called. */
import { Command } from 'commander';

/** Adds a command's arguments, options and action. `finish` takes the exit code of the program. */
export type Define = (command: Command, finish: (exitCode: number) => void) => void;

interface CommandEntry {
  readonly name: string;
  /** The arguments behind the name, as the help shows them, unless there are only options. */
  readonly usage?: string;
  readonly description: string;
  readonly load: () => Promise<Define>;
}

export const commands: readonly CommandEntry[] = [
  {
    name: 'test',
    description: 'run clients and faults against a cluster, and judge what it answered',
    load: async () => (await import('./test-command.ts')).defineTest,
  },
  {
    name: 'check',
    usage: '[options] <run>',
    description: 'judge a stored run again, from its history alone, and write its reports anew',
    load: async () => (await import('./check-command.ts')).defineCheck,
  },
  {
    name: 'replay',
    usage: '[options] <run>',
    description: 'run the plan of a stored run again, on the same node, with the targets that its faults had',
    load: async () => (await import('./replay-command.ts')).defineReplay,
  },
  {
    name: 'serve',
    usage: '[options] [store]',
    description: 'show the runs of a store in a browser, those that go on too, until it is stopped',
    load: async () => (await import('./serve-command.ts')).defineServe,
  },
  {
    name: 'play',
    description: 'start a cluster and cut, kill and change it by hand, on a page; Ctrl-C ends and judges it',
    load: async () => (await import('./play-command.ts')).definePlay,
  },
  {
    name: 'new',
    usage: '<language> <folder>',
    description: 'lay out a node to begin with: it answers clients, and has no consensus yet',
    load: async () => (await import('./new-command.ts')).defineNew,
  },
  {
    name: 'doctor',
    description: 'examine a node call by call, and name each difference from the contract',
    load: async () => (await import('./doctor-command.ts')).defineDoctor,
  },
  {
    name: 'rules',
    description: 'ask one real node every rule of Raft, while the lab plays its peers',
    load: async () => (await import('./rules-command.ts')).defineRules,
  },
  {
    name: 'shrink',
    usage: '[options] <run>',
    description:
      'make a small test of a failed run: the fewest steps that show the mistake with one real node',
    load: async () => (await import('./shrink-command.ts')).defineShrink,
  },
  {
    name: 'again',
    usage: '[options] <files...>',
    description: 'play small tests to a node again, in a second each; exit 1 while the mistake is there',
    load: async () => (await import('./again-command.ts')).defineAgain,
  },
  {
    name: 'drill',
    description: 'try one rule of Raft after another, up to the first that your node breaks',
    load: async () => (await import('./drill-command.ts')).defineDrill,
  },
  {
    name: 'grade',
    usage: '[options] <submissions>',
    description: 'grade a folder of submissions by a rubric, with evidence for every point that is lost',
    load: async () => (await import('./grade-command.ts')).defineGrade,
  },
  {
    name: 'worker',
    description: 'do tasks of raft-lab grade --queue, until it is stopped',
    load: async () => (await import('./worker-command.ts')).defineWorker,
  },
  {
    name: 'sim',
    description: 'test the reference core in virtual time: many seeds, each a run under faults',
    load: async () => (await import('./sim-command.ts')).defineSim,
  },
];

/** The program with the options of all its commands. A call loads one alone. */
export async function everyCommand(): Promise<Command> {
  const program = new Command('raft-lab');
  for (const { name, load } of commands) (await load())(program.command(name), () => undefined);
  return program;
}
