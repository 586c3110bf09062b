import * as z from 'zod';

/** Facts about a run that are neither in its plan nor in its history. */
export interface RunInfo {
  /** The name of the run's directory. */
  readonly runId: string;
  readonly cluster: 'docker' | 'process' | 'sim';
  /** The tested node, for people: a command line, an image, or the reference node and its mutant. */
  readonly node: string;
  /** The run's directory, as its user would type it. */
  readonly directory: string;
  readonly durationsMs: { readonly start: number; readonly run: number; readonly check: number };
  /** The lab's command, as its user typed it: `./raft-lab` in a checkout. */
  readonly command: string;
  /** The command that runs the same plan again, if there is one. */
  readonly replay?: string;
  /** Remarks for the reader, such as a torn last line or an interruption. */
  readonly notes?: readonly string[];
  /** The address of a simulated run in the playground. */
  readonly playground?: string;
  /** The fewest steps that show the failure with one node. */
  readonly smallTest?: ReproducerInfo;
  /** Other projects that made the same mistake. */
  readonly known?: string;
}

export const reproducerInfo = z.object({
  /** In words. */
  steps: z.array(z.string()).readonly(),
  /** The mistake after them. */
  seen: z.string(),
  /** The command that plays it again. */
  again: z.string(),
});
export type ReproducerInfo = Readonly<z.infer<typeof reproducerInfo>>;

/** The command to run when a failure is mended. Nobody mends a simulated node, but its run can be played. */
export function nextCommand({ replay, command, directory, playground }: RunInfo): string {
  if (playground !== undefined) return `make playground  # then open ${playground}`;
  return replay ?? `${command} check ${directory}`;
}
