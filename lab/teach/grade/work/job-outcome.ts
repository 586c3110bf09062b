/** What a job has found, in the form in which the journal stores it. */
import * as z from 'zod';
import { severities, worstFirst, type Severity } from '../../../check/rules/impacts.ts';
import { failureSchema } from '../../../conformance/api/failure.ts';
import { manifestSchema } from '../../../formats/manifest.ts';
import type { Row } from '../../../results/report/failure-screen.ts';
import { topics } from '../../../scenario/topics.ts';
import type { Simulator } from '../../../sim/simulator/simulator.ts';
import { layers } from '../../../sim/counterexamples/layer.ts';

const quotedSource = {
  /** A line of the student's code, such as `raft.go:120, in RequestVote`. */
  source: z.string().optional(),
  /** That line and its neighbours, from `excerptLines`. */
  excerpt: z.array(z.string()).optional(),
};

/** What a failure shows about the node's bug. */
const diagnosisSchema = z.strictObject({
  /** The Raft rule under which the failure is filed, which decides its severity and its part. */
  rule: z.string().optional(),
  /** Set if a test case's evidence does not prove `rule`: the rule that it proves instead, or null. */
  provesInstead: z.string().nullable().optional(),
  severity: z.enum(severities).optional(),
  /** What can happen to a cluster of such nodes. */
  consequence: z.string().optional(),
  expected: z.string().optional(),
  /** Set if the node exited or did not act in time. `rule` then says little about the cause. */
  symptom: z.enum(['crash', 'timeout']).optional(),
  /** Where the bug shows in the student's code. */
  ...quotedSource,
  /** Set if no evidence names that line: it is only where the viewer opens. */
  isSourceSuggested: z.literal(true).optional(),
  /** For a counterexample: the line that has likeliest led to its harm, and what a node did there. */
  cause: z.strictObject({ ...quotedSource, action: z.string() }).optional(),
  /** What led to the failure, as sentences. */
  events: z.array(z.string()).optional(),
});

/** A failure, described so that a student can act on it. */
const findingSchema = z.strictObject({
  /** The name of the violated property or the failed check. */
  property: z.string(),
  summary: z.string(),
  /** The violation that the run shows, and its evidence. */
  why: z.string().optional(),
  /** Operations with their times, or a node's output. */
  details: z.array(z.string()),
  ...diagnosisSchema.shape,
  /** The rule whose violation the failure proves. For a run, `rule` is only the probable cause. */
  violated: z.string().optional(),
  /** In a search: the first seed with this failure. Its run is in the job's folder, as `seed-N`. */
  seed: z.number().optional(),
});
export type JobFinding = z.infer<typeof findingSchema>;

/** As in `verify`, a run is one failure, however many properties it violates. */
export function asOneFailure(findings: readonly JobFinding[]): {
  rule: string | undefined;
  severity: Severity;
} {
  const [worst] = findings.map(({ severity = 'data' }) => ({ severity })).toSorted(worstFirst);
  return {
    rule: findings.find(({ violated }) => violated !== undefined)?.violated,
    severity: worst?.severity ?? 'data',
  };
}

/** Why a job or check was skipped, and the remedy. Mirrors the type `Skip` in `check-outcome.ts`. */
const skipSchema = z.strictObject({
  reason: z.string(),
  remedy: z.string(),
  /** Set if the job can be completed only on a machine that supports disk faults. */
  lacks: z.literal('disk-faults').optional(),
});
export type JobSkip = z.infer<typeof skipSchema>;

const checkSchema = z.strictObject({
  check: z.string(),
  section: z.string(),
  says: z.string(),
  outcome: z.enum(['pass', 'fail', 'not-tried']),
  /**
   * Why the check was not run, such as `'lab'` (the lab or its machine was at fault) or `'earlier-failure'`.
   */
  cause: z.string().optional(),
  /** Set if the check was not run because the lab cannot test it on this machine. */
  skipped: skipSchema.optional(),
  /** Set if the node does not follow a checkpoint's recommendation, and Raft allows that. */
  isWaivable: z.literal(true).optional(),
  /** What the node did wrong, if the check is a failed conformance test case. */
  seen: z.string().optional(),
  diagnosis: diagnosisSchema.optional(),
  /** Set if a test of the stage `scenarios` showed harm. */
  counterexample: z
    .strictObject({
      harm: z.string(),
      needs: z.enum(topics),
      isRepeat: z.boolean(),
      layer: z.enum(layers).optional(),
      whyUnknown: z.string().optional(),
      isOfEarlierPart: z.literal(true).optional(),
    })
    .optional(),
  /** Set if a service fails this test of the course, but passed it on the lab's Raft. */
  passesOnLabRaft: z.literal(true).optional(),
  /** Why such a test had no result on the lab's Raft, as a clause. */
  whyNotOnLabRaft: z.string().optional(),
  /** The human-readable report. */
  text: z.string(),
  /** Why the check does not apply to the node, if it lacks a feature. */
  reason: z.string().optional(),
  /** For a failed check: the node's exception, and the path of its output in the submission's folder of results. */
  output: z.array(z.string()).optional(),
  /** The command that replays the check, if it is a test case that failed in virtual time. */
  replay: z.string().optional(),
  /** The flags of `verify` that repeat a check that did not pass. */
  replayFlags: z.string().optional(),
  /** The page with the step-by-step view, in the submission's folder of results. */
  view: z.string().optional(),
  /** The details of the failure, if this is a failed check of the stage `api`. */
  failure: failureSchema.optional(),
});
export type JobCheck = z.infer<typeof checkSchema>;

/** How the job ran, if its class is graded in virtual time. */
const clock = {
  /** Set by a build whose submission is graded in virtual time. */
  isSimulated: z.literal(true).optional(),
  /** The version of Go that compiled the simulated code. Another version gives other runs. */
  simulatedWith: z.string().optional(),
  /** Why the job, or some of its test cases, ran in real time instead. */
  whyRealTime: z.string().optional(),
};

/** Only a raft.go is expected to run everything in virtual time, so only its jobs record their clock. */
export function clockFields(
  simulator: Pick<Simulator, 'toolchain'> | undefined,
  isSimulated: boolean,
  whyRealTime?: string,
): Pick<JobEvidence, keyof typeof clock> {
  const simulatedWith = simulator?.toolchain;
  if (simulatedWith === undefined) return {};
  return { ...(isSimulated && { simulatedWith }), ...(whyRealTime !== undefined && { whyRealTime }) };
}

export function outputLines(exception: readonly Row[], path: string): string[] {
  return [...exception, ['output', path] as const].map(([label, text]) => `${label.padEnd(9)} ${text}`);
}

const evidence = {
  ...clock,
  /** Why points were lost, or why the run was inconclusive. */
  findings: z.array(findingSchema),
  /** Violations that cost no points here, because another part of the rubric grades their properties. */
  remarks: z.array(findingSchema),
  /** The run's folder, relative to the output folder. */
  run: z.string().optional(),
  /** The command that replays the run. */
  replay: z.string().optional(),
  /** Why the lab's bridge could not run a student's raft.go, if that ended the job. */
  bridgeFailure: z.string().optional(),
  /** Set by the build of a raft.go that lacks even the skeleton's empty method `Snapshot`. */
  predatesSnapshots: z.literal(true).optional(),
  /** Set by the build of a starter inside the lab's plumbing. The fields are those of `StarterProject`. */
  plumbing: z.strictObject({ manifest: manifestSchema, edited: z.array(z.string()).readonly() }).optional(),
  /** For a passed run: the properties that could not be checked, each with the reason and the remedy. */
  unchecked: z.array(z.string()).optional(),
};

export const outcomeSchema = z.discriminatedUnion('verdict', [
  z.strictObject({ verdict: z.literal('pass'), ...evidence }),
  z.strictObject({ verdict: z.literal('fail'), ...evidence }),
  /**
   * Inconclusive. With cause `lab`, the lab or its machine is at fault and no points may be lost. With cause
   * `node`, the node did too little work for a verdict.
   */
  z.strictObject({ verdict: z.literal('undecided'), cause: z.enum(['lab', 'node']), ...evidence }),
  /** The run found no violation, but could not test everything that the rubric item covers. */
  z.strictObject({ verdict: z.literal('skipped'), skipped: skipSchema, ...evidence }),
  z.strictObject({
    verdict: z.literal('examined'),
    checks: z.array(checkSchema),
    /** The features that all nodes list in their status. */
    features: z.array(z.string()),
    /** The files that the student had changed, if a test of the course fails only with their originals. */
    replacedFiles: z.array(z.string()).optional(),
    /** The rules that the node violates without harm, so that a search must go on past them. */
    harmlessRules: z.array(z.string()).optional(),
    ...clock,
  }),
]);
export type JobOutcome = z.infer<typeof outcomeSchema>;

export type JobEvidence = Omit<JobOutcome & { verdict: 'pass' }, 'verdict'>;

export const noEvidence = { findings: [], remarks: [] };

/**
 * Returns the outcome of a job that failed before any run, because the submission does not build or start.
 */
export function failedOutcome(property: string, summary: string, details: string[] = []): JobOutcome {
  return { verdict: 'fail', findings: [{ property, summary, details }], remarks: [] };
}

/** The outcome of a job that could not be completed because of the lab or its machine. */
export function inconclusiveOutcome(property: string, summary: string): JobOutcome {
  return { verdict: 'undecided', cause: 'lab', findings: [{ property, summary, details: [] }], remarks: [] };
}

const machineProperty = 'machine';

/** The outcome of a job whose failure the machine may have caused. It leaves the whole submission without a grade. */
export function machineFault(summary: string, details: string[]): JobOutcome {
  const findings = [{ property: machineProperty, summary, details }];
  return { verdict: 'undecided', cause: 'lab', findings, remarks: [] };
}

export function isMachineFault(
  outcome: JobOutcome | undefined,
): outcome is JobOutcome & { verdict: 'undecided' } {
  return outcome?.verdict === 'undecided' && outcome.findings[0]?.property === machineProperty;
}

/** The submission loses no points, and is marked for review. */
export function beyondBridge({ reason, remedy }: JobSkip): JobOutcome {
  const findings = [
    { property: 'build', summary: `The lab cannot test this code: ${reason}. ${remedy}`, details: [] },
  ];
  return { verdict: 'undecided', cause: 'lab', findings, remarks: [], bridgeFailure: reason };
}
