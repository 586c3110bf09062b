/** Gives the result files of earlier releases the fields that today's readers expect. */
import * as z from 'zod';
import { replayCommand } from '../../support/lab-command.ts';
import type { HistoryEvent } from '../history/history.ts';
import { currentMutant } from './names.ts';

const propertySchema = z.looseObject({
  name: z.string(),
  verdict: z.string(),
  evidence: z.array(z.looseObject({ summary: z.string(), events: z.array(z.int()) })),
});
type StoredProperty = z.infer<typeof propertySchema>;

const storedSchema = z.looseObject({
  properties: z.array(propertySchema),
  notJudged: z.array(z.looseObject({})).default([]),
  notes: z.array(z.string()).default([]),
  replay: z.string().nullable().default(null),
});

/** Version 0.1 did not mark its power estimate among the notes. It began with these words. */
const unmarkedEstimate = /^(Of \d+ known|This run finds fewer bugs) /;

/** Returns anything but the results of a run unchanged, so that the reader reports what is wrong with it. */
export function migrateResults(json: unknown, folder: string): unknown {
  const { data: stored } = storedSchema.safeParse(json);
  if (stored === undefined) return json;
  return {
    headline: worstProperty(stored.properties),
    skipped: stored.notJudged.map((skip) => ({ remedy: '', ...skip })),
    powerEstimate: null,
    ...stored,
    notes: stored.notes.filter((note) => 'powerEstimate' in stored || !unmarkedEstimate.test(note)),
    replay: stored.replay && migrateReplay(stored.replay, folder),
  };
}

function worstProperty(properties: readonly StoredProperty[]): string {
  const worst =
    properties.find(({ verdict }) => verdict === 'fail') ??
    properties.find(({ verdict }) => verdict !== 'pass');
  return worst === undefined ? '' : `${worst.name}: ${worst.evidence[0]?.summary ?? worst.verdict}`;
}

/** The command `sim` repeated a simulated run from its seed. Its flags are all that such a run says about its node. */
function migrateReplay(command: string, folder: string): string {
  if (!/^\S+ sim /.test(command)) return command;
  const flags = [...command.matchAll(/ --(mutant|variant|course) ('[^']*'|\S+)/g)].map(
    ([, flag, value = '']) => ` --${flag} ${flag === 'mutant' ? currentMutant(value) : value}`,
  );
  return replayCommand(folder) + flags.join('');
}

/** Returns what `node.json` would say about a simulated run of the reference node from before that file. */
export function nodeRecordInResults(results: {
  readonly cluster: string;
  readonly node: string;
  readonly replay: string | null;
}): unknown {
  const { cluster, node, replay } = results;
  if (cluster !== 'sim' || !node.startsWith('reference-core') || replay === null) return undefined;
  const [mutant, variant] = [/ --mutant (\S+)/, / --variant (\S+)/].map((flag) => flag.exec(replay)?.[1]);
  return {
    version: 1,
    cluster: 'process',
    node: { kind: 'reference', mutant, variant },
    simulated: { stalls: false, invariants: true },
    env: {},
    withheld: [],
  };
}

interface Property {
  readonly name: string;
  readonly evidence: readonly { readonly summary: string; readonly events: readonly number[] }[];
}

/** Version 0.1 had no field `simViolation`. The violation was a property with the name of one of the `invariants`. */
export function simViolationInProperties<Invariant extends string>(
  properties: readonly Property[],
  history: readonly HistoryEvent[],
  invariants: readonly Invariant[],
): { invariant: Invariant; node: string; atNs: number; message: string } | undefined {
  for (const { name, evidence } of properties) {
    const invariant = invariants.find((known) => known === name);
    const [shown] = evidence;
    const end = history[shown?.events[0] ?? -1];
    if (invariant !== undefined && shown !== undefined && end?.f === 'exit')
      return {
        invariant,
        node: end.node,
        atNs: end.time,
        message: shown.summary.replace(/^At [\d.]+ s: /, ''),
      };
  }
  return undefined;
}

const caseResultsSchema = z.looseObject({
  answers: z.array(z.looseObject({ name: z.string(), outcome: z.string() })),
});

/** Before `rules.json` grouped the failures of test cases, each was a finding of its own. */
export function migrateCaseResults(json: unknown): unknown {
  const { data: stored } = caseResultsSchema.safeParse(json);
  if (stored === undefined) return json;
  const failed = stored.answers.filter(({ outcome, isAdvice }) => outcome === 'broken' && isAdvice !== true);
  return { findings: failed.map(({ name }) => ({ evidence: name, others: [] })), ...stored };
}
