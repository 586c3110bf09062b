import * as z from 'zod';
import { flag } from '../../support/lab-command.ts';
import type { SourceStory } from '../../explain/story/source-story.ts';
import type { SearchInfo } from './search-info.ts';

/** Information about a run that the reports need, but that is in neither the plan nor the history. */
export interface RunInfo {
  /** The name of the run's directory. */
  readonly runId: string;
  readonly cluster: 'docker' | 'process' | 'sim';
  /** A description of the node under test: a command line, an image, or the reference node and its mutant. */
  readonly node: string;
  /** The same node as a verdict names it, if that differs from `node`. */
  readonly tested?: string | undefined;
  /** The path of the run's directory, as the user would type it. */
  readonly directory: string;
  readonly durationsMs: { readonly start: number; readonly run: number; readonly check: number };
  /** How the user invoked the lab, such as `./raft-lab` in a checkout. */
  readonly command: string;
  /** The command that replays the plan, if there is one. */
  readonly replay?: string;
  /** The command that replays the reproducer which a failed run has from the start, before any shrinking. */
  readonly firstReproducer?: string | undefined;
  /** Set if the run has the user's own workload, which no scenario can name. */
  readonly hasOwnWorkload?: boolean;
  /** The file of expected failures that the run was compared with. */
  readonly expectedFailures?: string | undefined;
  /** Notes for the user, for example that the run was interrupted or the last history line is incomplete. */
  readonly notes?: readonly string[];
  readonly isInterrupted?: boolean;
  /** The lines that tell the user of a YAML adapter how to test more. */
  readonly additions?: readonly string[];
  /** For a simulated run, the command that opens the run in the playground, the simulator's web page. */
  readonly playground?: string;
  /** The minimal steps that reproduce the failure on a single node. */
  readonly reproducer?: ReproducerInfo;
  /** Unset if the failure was not to be shrunk. */
  readonly shrunkScenario?: ShrunkScenario | undefined;
  /** Set if `failed.scenario` exists and must stay, because the user may have edited it. */
  readonly hasScenarioFile?: boolean;
  /** Public reports of the same bug in other projects. */
  readonly known?: string;
  /** For a student's code that failed in the simulator, the source lines that led to the failure. */
  readonly source?: SourceStory | undefined;
  /** The search of seeds that this run was part of. */
  readonly search?: SearchInfo | undefined;
}

/** Only this note tells that a stored run was interrupted. */
export const interruptedNote = 'The run was interrupted. The verdict covers the history up to that point.';

/** The scenario that a failure was shrunk to, or why there is none. */
export const shrunkScenario = z.union([
  z.object({
    text: z.string(),
    /** How often these lines have run, and how often they had the run's failure. */
    runs: z.int(),
    failures: z.int(),
    /** Whether each line was left out in some run, which then did not fail. */
    isMinimal: z.boolean().optional(),
    /** Whether the copies make up for the runs that pass. Absent unless the lines have run on real nodes. */
    hasEnoughCopies: z.boolean().optional(),
    /** The command that runs the saved file. */
    replay: z.string().optional(),
    /** The report of a run of these lines, relative to the folder of the run that was shrunk. */
    report: z.string().optional(),
  }),
  z.object({ reason: z.string() }),
]);
export type ShrunkScenario = Readonly<z.infer<typeof shrunkScenario>>;

export type SavedScenario = Extract<ShrunkScenario, { text: string }>;

export const reproducerInfo = z.object({
  /** One sentence per step. */
  steps: z.array(z.string()).readonly(),
  /** The violation that the steps lead to. */
  seen: z.string(),
  /** The command that replays the reproducer. */
  again: z.string(),
});
export type ReproducerInfo = Readonly<z.infer<typeof reproducerInfo>>;

/** Returns the scenario, if that is the reproducer. Virtual time and a user's workload need the whole plan. */
export function reproducingScenario({
  cluster,
  hasOwnWorkload,
  shrunkScenario: shrunk,
}: RunInfo): SavedScenario | undefined {
  const needsPlan = cluster === 'sim' || hasOwnWorkload === true;
  return !needsPlan && shrunk !== undefined && 'text' in shrunk ? shrunk : undefined;
}

/** Returns the one command that repeats a failed run. Without a reproducer, that names the run's folder. */
export function replayOf(info: RunInfo): string | undefined {
  return reproducingScenario(info)?.replay ?? info.reproducer?.again ?? info.firstReproducer ?? info.replay;
}

/** Returns the command that checks the stored run again. */
export function checkCommand({ command, directory, expectedFailures }: RunInfo): string {
  return [command, 'check', directory, ...flag('--expected-failures', expectedFailures)].join(' ');
}

export function testedOf({ tested, node }: RunInfo): string {
  return tested ?? (node === 'reference' ? 'the reference node' : node);
}

export function totalMs({ start, run, check }: RunInfo['durationsMs']): number {
  return start + run + check;
}

export function describeDuration({ durationsMs, cluster }: Pick<RunInfo, 'durationsMs' | 'cluster'>): string {
  const [run, check] = [durationsMs.start + durationsMs.run, durationsMs.check].map((ms) =>
    (ms / 1_000).toFixed(1),
  );
  return `${run} s${cluster === 'sim' ? ' of virtual time' : ''}, and ${check} s to check the history`;
}
