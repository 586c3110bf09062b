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
  /** The command's line in the top-level help. */
  readonly summary: string;
  readonly description: string;
  /** Set if the command tests a node, and writes into a results folder. */
  readonly storesResults?: boolean;
  readonly load: () => Promise<Define>;
}

export const commands: readonly CommandEntry[] = [
  {
    name: 'verify',
    storesResults: true,
    usage: '[options] [folder]',
    summary: 'find bugs in your Raft: build it, and run every test that applies',
    description:
      'build a node and test it stage by stage: scenarios, API, conformance, crash points, a search of seeds, the Go tests of a course, and a cluster under faults; the next call tries a failure first. In a starter, runs the next steps of the tutorial instead',
    load: async () => (await import('./verify-command.ts')).defineVerify,
  },
  {
    name: 'test',
    storesResults: true,
    summary: 'run a cluster under faults, and check that it is linearizable',
    description: 'run clients and faults against a cluster, and check the history',
    load: async () => (await import('./test-command.ts')).defineTest,
  },
  {
    name: 'replay',
    storesResults: true,
    usage: '[options] <paths...>',
    summary: 'repeat a failure from its reproducer',
    description:
      'repeat a failure from its reproducer; fails while the bug remains, and passes once it is fixed',
    load: async () => (await import('./replay-command.ts')).defineReplay,
  },
  {
    name: 'grade',
    usage: '[options] <submissions>',
    summary: 'grade a class, with evidence for every lost point',
    description: 'grade a folder of submissions by a rubric, with evidence for every lost point',
    load: async () => (await import('./grade-command.ts')).defineGrade,
  },
  {
    name: 'new',
    usage: '<language> <folder> | adapter [file] | gradescope [file]',
    summary: 'create a starter for the tutorial, an adapter or an autograder',
    description:
      'create a starter node that serves clients but has no consensus yet, a YAML adapter for an existing store, or an autograder for Gradescope',
    load: async () => (await import('./new-command.ts')).defineNew,
  },
  {
    name: 'check',
    usage: '[options] <run>',
    summary: 'check a stored history, without starting a node',
    description: 'check a stored run again from its history, and rewrite its reports',
    load: async () => (await import('./check-command.ts')).defineCheck,
  },
  {
    name: 'serve',
    usage: '[options] [store]',
    summary: 'show runs and their reports in a browser',
    description: 'show finished and live runs in a browser',
    load: async () => (await import('./serve-command.ts')).defineServe,
  },
  {
    name: 'playground',
    usage: '[options] [tour]',
    summary: 'open the tutorial, or a simulated cluster, in a browser',
    description:
      'open a browser with the playground, a simulated cluster with guided tours, or with the tutorial',
    load: async () => (await import('./playground-command.ts')).definePlayground,
  },
];

/** Returns the program with the options of all commands loaded, for tools that list or validate flags. */
export async function everyCommand(): Promise<Command> {
  const program = new Command('raft-lab');
  for (const { name, load } of commands) (await load())(program.command(name), () => undefined);
  return program;
}
