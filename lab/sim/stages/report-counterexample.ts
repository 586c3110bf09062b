/** Stores a counterexample, and describes it as a finding. */
import { join } from 'node:path';
import { describeLocation } from '../../explain/story/source-story.ts';
import { writeLogs } from '../../results/run-store/node-logs.ts';
import {
  severityRow,
  eventsOn,
  numberedSteps,
  type FailureScreen,
} from '../../results/report/failure-screen.ts';
import type { Recording } from '../../formats/recording/recording.ts';
import { screenViewerPage } from '../../results/report/screen-viewer.ts';
import { nodeFile, nodeRecord } from '../../results/run-store/node-record.ts';
import { type Topic, isServiceTopic } from '../../scenario/topics.ts';
import { impactOfHarm, type Harm } from '../clocked/harm.ts';
import type { Counterexample } from '../counterexamples/counterexample.ts';
import type { CounterexampleResult } from '../counterexamples/find-counterexamples.ts';
import { markedLine } from '../counterexamples/mark-harm.ts';
import { searchMode } from '../counterexamples/search-trial.ts';
import { removeLabFiles } from '../../support/lab-files.ts';
import { replaceFile } from '../../support/replace-file.ts';
import type { Finding } from '../../stages/result.ts';
import { replayOfFile } from '../../stages/save-reproducer.ts';
import { writeFailurePage } from '../../stages/stage-reports.ts';
import { withNode, type StageContext } from '../../stages/stage.ts';
import type { SimTestbed } from './sim-testbed.ts';
import { describeLayer } from '../counterexamples/layer.ts';
import { fileStore } from './file-store.ts';
import { signedRecord } from '../../results/run-store/signed-record.ts';
import { findingsIn, screenOf } from '../../stages/findings.ts';

export interface CounterexampleFinding
  extends Finding, Pick<Counterexample, 'needs' | 'isRepeat' | 'layer' | 'whyUnknown' | 'isOfEarlierPart'> {
  readonly harm: Harm['kind'];
  readonly expected: string;
  readonly events: readonly string[];
  /** The line that has likeliest led to the harm. It is only a suggestion, and groups no findings. */
  readonly cause?: Finding['location'];
  /** Where to start reading if there is neither a `cause` nor a `location`. */
  readonly suggestedLine?: Finding['location'];
}

const guarantees: Readonly<Record<Harm['kind'], string>> = {
  'two-leaders': 'A term has at most one leader.',
  'different-commands': 'All nodes apply the same commands in the same order.',
  'lost-write': 'An acknowledged write is never lost.',
  'stale-read': 'A read returns the latest write that was acknowledged before it began.',
  'not-linearizable': 'Each operation takes effect once, at one moment between its call and its return.',
  'too-large':
    "As in the course, a Raft's state is at most 8 times maxraftstate, and a snapshot of one key at most 500 bytes. With maxraftstate -1, there is no snapshot.",
  'needless-maybe': 'A Put returns ErrMaybe only if an earlier attempt may have taken effect.',
  crash: 'A node keeps running.',
  'no-progress': 'Once the faults end, a majority elects a leader, and all its nodes apply new commands.',
};

const needed: Readonly<Record<Topic, string>> = {
  election: 'only elections',
  replication: 'commands, but no restart or snapshot',
  persistence: 'a restart, but no snapshot',
  snapshots: 'a snapshot',
  kv: 'no snapshot',
  'kv-snapshots': 'a snapshot',
};

const served = 'A clerk that can reach a connected majority gets its result.';

const stallsStep = {
  label: '',
  text: 'In this run, the lab delays goroutines and reorders messages at random.',
  isSetup: true,
};

export type Explained<Result> = Result & { readonly finding?: CounterexampleFinding };

/** Removes a test's earlier counterexample. If the test has failed, stores the new one, and adds its finding to the result. */
export async function explained(
  testbed: SimTestbed,
  context: StageContext,
  result: CounterexampleResult,
): Promise<Explained<CounterexampleResult>> {
  await removeLabFiles(join(context.out, folderOf(result.name)));
  if (result.outcome !== 'failed') return result;
  const finding = await reportCounterexample(testbed, context, result.name, result.counterexample);
  return { ...result, evidence: [{ summary: result.seen, events: [], details: finding.events }], finding };
}

async function reportCounterexample(
  testbed: SimTestbed,
  context: StageContext,
  name: string,
  counterexample: Counterexample,
): Promise<CounterexampleFinding> {
  const { harm, needs, isRepeat, layer, whyUnknown, isOfEarlierPart } = counterexample;
  const atFault = describeLayer(counterexample);
  const impact = impactOfHarm[harm.kind];
  const expected = harm.kind === 'no-progress' && isServiceTopic(needs) ? served : guarantees[harm.kind];
  const { recording, ...stored } = await store(testbed, context, name, counterexample);
  const described = withNode(
    {
      links: [],
      ...stored,
      verdict: 'fail',
      headline: harm.seen,
      facts: [
        ['expected', expected],
        ...(atFault === undefined ? [] : [['at fault', atFault] as const]),
        ['needs', needed[needs]],
        severityRow(impact),
      ],
    },
    testbed.node,
  );
  const report =
    'run' in counterexample
      ? stored.report
      : await writeFailurePage(
          join(context.out, folderOf(name)),
          screenViewerPage(described, counterexample),
        );
  const suggestedLine = markedLine(recording);
  // The mark of a service's crash only repeats its location.
  const isCause = isServiceTopic(needs)
    ? described.location === undefined
    : recording?.mark?.reason !== undefined;
  const cause = isCause ? suggestedLine : undefined;
  // The page shows the mark by itself.
  const hints =
    cause === undefined ? [] : [['start at', `${describeLocation(cause)}: ${cause.action}`] as const];
  const screen = { ...described, facts: [...(described.facts ?? []), ...hints], report };
  return {
    ...impact,
    ...{ name, needs, isRepeat, layer, whyUnknown, isOfEarlierPart, expected, screen },
    harm: harm.kind,
    events: eventsOn(screen),
    location: screen.location,
    cause,
    suggestedLine,
    symptom: harm.kind === 'crash' ? 'crash' : undefined,
    isCounterexample: true,
  };
}

const folderOf = (name: string): string => name.replaceAll('/', '-');

async function store(
  { node, stepped }: SimTestbed,
  context: StageContext,
  name: string,
  counterexample: Counterexample,
): Promise<Partial<FailureScreen> & { readonly recording: Recording | undefined }> {
  const runId = folderOf(name);
  if ('run' in counterexample) {
    const { run } = counterexample;
    const details = await run.explain({ shrink: false, signal: context.signal });
    const saved = await fileStore(node).saveRun(context, run, {
      mode: searchMode,
      fixed: { runId },
      details,
    });
    const [finding] = findingsIn(saved);
    const screen = finding?.screen ?? screenOf(saved);
    return {
      ...screen,
      recording: details.source?.recording,
      location: finding?.location,
      steps: [stallsStep, ...(screen?.steps ?? [])],
    };
  }
  const { scenario, harm, events, location, logs, recording } = counterexample;
  const folder = join(context.out, runId);
  const [file, outputPath] = [join(folder, 'failed.scenario'), join(folder, 'nodes')];
  await writeLogs(outputPath, logs);
  // In a grade, the node's program is the native build, which cannot be simulated.
  const program = node.spec.program.kind === 'course' ? node.spec.program : node.program;
  await replaceFile(
    join(folder, nodeFile),
    `${JSON.stringify(signedRecord({ ...nodeRecord({ ...node, program }), ...(stepped && { stepped }) }, context.out), undefined, 2)}\n`,
  );
  await replaceFile(file, `# ${harm.seen}\n${scenario.text}`);
  const steps = numberedSteps(events);
  const replay = replayOfFile(file, node.spec, context);
  return { steps, location, recording, outputPath, replay };
}
