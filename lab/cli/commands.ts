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
  /** The heading under which the top-level help lists the command. */
  readonly group: string;
  /** The command's line in the top-level help. */
  readonly summary: string;
  readonly description: string;
  /** Set for a command's former name, which still works but is not listed in the help. */
  readonly hidden?: true;
  readonly load: () => Promise<Define>;
}

const groups = { start: 'Commands:', stage: 'One kind of test, with more options:', more: 'Other tools:' };

export const commands: readonly CommandEntry[] = [
  {
    name: 'verify',
    usage: '[options] [folder]',
    group: groups.start,
    summary: 'find bugs in your Raft: build it, and run every test that applies',
    description:
      'build a node and test it stage by stage: API, conformance, crash points, simulation, the Go tests of a course, and a cluster under faults; the next call tries a failure first. In a starter, runs the next steps of the course instead',
    load: async () => (await import('./verify-command.ts')).defineVerify,
  },
  {
    name: 'new',
    usage: '<language> <folder> | adapter [file]',
    group: groups.start,
    summary: 'create a starter node, or an adapter for a store',
    description:
      'create a starter node that serves clients but has no consensus yet, or a YAML adapter for an existing store',
    load: async () => (await import('./new-command.ts')).defineNew,
  },
  {
    name: 'test',
    group: groups.start,
    summary: 'run a cluster under faults, and check that it is linearizable',
    description: 'run clients and faults against a cluster, and check the history',
    load: async () => (await import('./test-command.ts')).defineTest,
  },
  {
    name: 'replay',
    usage: '[options] <paths...>',
    group: groups.start,
    summary: 'repeat a failure from a stored run or a reproducer',
    description:
      'rerun a stored run with the same faults, or replay reproducer files; exits with 1 while the bug remains',
    load: async () => (await import('./replay-command.ts')).defineReplay,
  },
  {
    name: 'grade',
    usage: '[options] <submissions>',
    group: groups.start,
    summary: 'grade a class, with evidence for every lost point',
    description: 'grade a folder of submissions by a rubric, with evidence for every lost point',
    load: async () => (await import('./grade-command.ts')).defineGrade,
  },
  {
    name: 'serve',
    usage: '[options] [store]',
    group: groups.start,
    summary: 'show runs and their reports in a browser',
    description: 'show finished and live runs in a browser',
    load: async () => (await import('./serve-command.ts')).defineServe,
  },
  {
    name: 'doctor',
    group: groups.stage,
    summary: 'test the HTTP API of a node',
    description: 'test the HTTP API of a node, and list each deviation from the contract',
    load: async () => (await import('./doctor-command.ts')).defineDoctor,
  },
  {
    name: 'rules',
    group: groups.stage,
    summary: 'run the conformance test cases, the crash points and the fuzzer',
    description: 'run the Raft conformance tests against one node with simulated peers',
    load: async () => (await import('./rules-command.ts')).defineRules,
  },
  {
    name: 'sim',
    usage: '[options] [folder]',
    group: groups.stage,
    summary: 'search for failing seeds in the deterministic simulator',
    description: 'test the reference core or your raft.go in the simulator, with one run per seed',
    load: async () => (await import('./sim-command.ts')).defineSim,
  },
  {
    name: 'drill',
    group: groups.stage,
    summary: 'test a node by a rubric, and resume at the last failure',
    description:
      'run the items of a rubric on one node, stop at the first failure, and resume there next time',
    load: async () => (await import('./drill-command.ts')).defineDrill,
  },
  {
    name: 'shrink',
    usage: '[options] <run>',
    group: groups.more,
    summary: 'shrink a failed run to a minimal reproducer',
    description: 'shrink a failed run to a minimal reproducer for one node',
    load: async () => (await import('./shrink-command.ts')).defineShrink,
  },
  {
    name: 'check',
    usage: '[options] <run>',
    group: groups.more,
    summary: 'check a stored history, without starting a node',
    description: 'check a stored run again from its history, and rewrite its reports',
    load: async () => (await import('./check-command.ts')).defineCheck,
  },
  {
    name: 'play',
    group: groups.more,
    summary: 'inject faults by hand from a web page',
    description: 'start a cluster and inject faults from a web page; Ctrl-C stops and checks the run',
    load: async () => (await import('./play-command.ts')).definePlay,
  },
  {
    name: 'playground',
    usage: '[options] [scenario]',
    group: groups.more,
    summary: 'watch a simulated Raft cluster in a browser',
    description: 'open the playground, a simulated cluster with guided scenarios, in a browser',
    load: async () => (await import('./playground-command.ts')).definePlayground,
  },
  {
    name: 'worker',
    group: groups.more,
    summary: 'run grading jobs from a queue',
    description: 'run grading jobs from the queue of raft-lab grade --queue',
    load: async () => (await import('./worker-command.ts')).defineWorker,
  },
  {
    name: 'again',
    usage: '[options] <files...>',
    group: groups.more,
    summary: 'replay reproducer files',
    description: 'replay reproducer files, as replay does',
    hidden: true,
    load: async () => (await import('./replay-command.ts')).defineReplay,
  },
];

/** Returns the program with the options of all commands loaded, for tools that list or validate flags. */
export async function everyCommand(): Promise<Command> {
  const program = new Command('raft-lab');
  for (const { name, load } of commands) (await load())(program.command(name), () => undefined);
  return program;
}
