/**
 * The list of commands. The top-level help needs only this list, so a command's module is loaded only when it
 * runs.
 */
import { Command } from 'commander';

/** Adds a command's arguments, options and action. The action passes the program's exit code to `finish`. */
export type Define = (command: Command, finish: (exitCode: number) => void) => void;

interface CommandEntry {
  readonly name: string;
  /** The arguments as the help shows them. Default: `[options]`. */
  readonly usage?: string;
  readonly description: string;
  /** Set for a command's former name, which still works but is not listed in the help. */
  readonly hidden?: true;
  readonly load: () => Promise<Define>;
}

export const commands: readonly CommandEntry[] = [
  {
    name: 'test',
    description: 'run clients and faults against a cluster, and check the history',
    load: async () => (await import('./test-command.ts')).defineTest,
  },
  {
    name: 'check',
    usage: '[options] <run>',
    description: 'check a stored run again from its history, and rewrite its reports',
    load: async () => (await import('./check-command.ts')).defineCheck,
  },
  {
    name: 'replay',
    usage: '[options] <paths...>',
    description:
      'rerun a stored run with the same faults, or replay reproducer files; exits with 1 while the bug remains',
    load: async () => (await import('./replay-command.ts')).defineReplay,
  },
  {
    name: 'serve',
    usage: '[options] [store]',
    description: 'show finished and live runs in a browser',
    load: async () => (await import('./serve-command.ts')).defineServe,
  },
  {
    name: 'play',
    description: 'start a cluster and inject faults from a web page; Ctrl-C stops and checks the run',
    load: async () => (await import('./play-command.ts')).definePlay,
  },
  {
    name: 'new',
    usage: '<language> <folder>',
    description: 'create a starter node that serves clients but has no consensus yet',
    load: async () => (await import('./new-command.ts')).defineNew,
  },
  {
    name: 'doctor',
    description: 'test the HTTP API of a node, and list each deviation from the contract',
    load: async () => (await import('./doctor-command.ts')).defineDoctor,
  },
  {
    name: 'rules',
    description: 'run the Raft conformance tests against one node with simulated peers',
    load: async () => (await import('./rules-command.ts')).defineRules,
  },
  {
    name: 'shrink',
    usage: '[options] <run>',
    description: 'shrink a failed run to a minimal reproducer for one node',
    load: async () => (await import('./shrink-command.ts')).defineShrink,
  },
  {
    name: 'again',
    usage: '[options] <files...>',
    description: 'the former name of replay for reproducer files',
    hidden: true,
    load: async () => (await import('./replay-reproducers.ts')).defineAgain,
  },
  {
    name: 'drill',
    description: 'test a node stage by stage, and stop at the first failure',
    load: async () => (await import('./drill-command.ts')).defineDrill,
  },
  {
    name: 'grade',
    usage: '[options] <submissions>',
    description: 'grade a folder of submissions by a rubric, with evidence for every lost point',
    load: async () => (await import('./grade-command.ts')).defineGrade,
  },
  {
    name: 'worker',
    description: 'run grading jobs from the queue of raft-lab grade --queue',
    load: async () => (await import('./worker-command.ts')).defineWorker,
  },
  {
    name: 'sim',
    description: 'test the reference core in the simulator, with one run under faults per seed',
    load: async () => (await import('./sim-command.ts')).defineSim,
  },
];

/** Returns the program with the options of all commands loaded, for tools that list or validate flags. */
export async function everyCommand(): Promise<Command> {
  const program = new Command('raft-lab');
  for (const { name, load } of commands) (await load())(program.command(name), () => undefined);
  return program;
}
