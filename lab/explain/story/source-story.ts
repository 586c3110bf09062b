/**
 * The source lines that led to the failure of a student's code in the simulator. `results.json` stores them,
 * so that `raft-lab check` can rewrite the reports after the code has changed.
 */
import * as z from 'zod';
import type { Recording } from '../../formats/recording/recording.ts';
import { quotedLine, sourceLocation, type SourceLocation } from '../../formats/source-location.ts';

const sourceStep = z.object({
  /** Time since the start of the run. */
  atNs: z.number(),
  node: z.string(),
  /** `stall`: the simulator held a goroutine at the line. `failure`: the line is part of the failure itself. */
  kind: z.enum(['stall', 'failure']),
  sentence: z.string(),
  ...quotedLine.shape,
  /** The last lines that the node printed before this step. */
  printed: z.array(z.string()).readonly(),
});
export type SourceStep = Readonly<z.infer<typeof sourceStep>>;

/** Returns a text such as "raft.go:27, in RequestVote". */
export function describeLocation(at: Pick<SourceLocation, 'file' | 'line' | 'function'>): string {
  return `${at.file}:${at.line}${at.function === undefined ? '' : `, in ${at.function}`}`;
}

/** Returns the row that names the other functions to read. Empty if there are none. */
export function leadRows(location: SourceLocation | undefined): (readonly [string, string])[] {
  const leads = (location?.leads ?? []).map(
    ({ file, line, function: name = '' }) =>
      `${name} (${file === location?.file ? 'line ' : `${file}:`}${line})`,
  );
  return leads.length === 0 ? [] : [['also check', leads.join(', ')]];
}

export const sourceStory = z.object({
  /** Absent if the evidence points to no line. */
  headline: z.string().optional(),
  location: sourceLocation.optional(),
  /** In order of time. */
  steps: z.array(sourceStep).readonly(),
  /** Which of the run's stalls the failure needs. Empty if the run had none. */
  stalls: z.string(),
});
export interface SourceStory extends Readonly<z.infer<typeof sourceStory>> {
  /** The recording has a file of its own. Parsing with `sourceStory` removes it. */
  readonly recording?: Recording | undefined;
}

/** Formats a time to the millisecond, as in the nodes' logs. */
export const logTimeOf = (ns: number): string => `${(ns / 1e9).toFixed(3)} s`;

/** Formats the lines of a step's excerpt that are at most `radius` lines away, and marks the step's own line. */
export function excerptLines(
  { line: marked, excerpt }: Pick<SourceStep, 'line' | 'excerpt'>,
  radius = Infinity,
): string[] {
  const shown = excerpt.filter(({ line }) => Math.abs(line - marked) <= radius);
  const width = String(shown.at(-1)?.line).length;
  const indents = shown.filter(({ text }) => text.trim() !== '').map(({ text }) => text.search(/\S/));
  const indent = Math.min(...indents);
  return shown.map(({ line, text }) => {
    const code = text.slice(indent).replaceAll('\t', '    ');
    return `${line === marked ? '>' : ' '} ${String(line).padStart(width)}  ${code}`.trimEnd();
  });
}
