/**
 * What a command prints when it has found a failure. Every command describes its failure with this model, and
 * `render-failure.ts` fits the model on one screen.
 */
import { severityLabels, type Impact } from '../../check/rules/impacts.ts';
import type { SourceLocation } from '../../formats/source-location.ts';

/**
 * A label of at most 12 columns, and its text. A row with an empty text is not shown. The terminal leaves a `detail`
 * to the report, if there is one. A link that is `essential` stays, however long the proof is.
 */
export type Row = readonly [label: string, text: string, rank?: 'detail' | 'essential'];

export interface ScreenStep {
  /** The number or the time of the step. */
  readonly label: string;
  readonly text: string;
  /**
   * Returns the lines that are quoted below the step, such as source code. `radius` is the number of source
   * lines for which there is room above and below the step's own line.
   */
  readonly quote?: (radius: number) => readonly string[];
  /** Marks a step that is part of the proof. It is always shown, however long the screen becomes. */
  readonly isKey?: boolean;
  /** Marks a step that sets the failure up, such as a restart. It is kept in preference to ordinary steps. */
  readonly isSetup?: boolean;
  /** Marks a request to the node, which explains more than the responses and broadcasts that follow it. */
  readonly isInput?: boolean;
  /** Marks a step that only happened to follow the proof. It is left to the report. */
  readonly isAfterProof?: boolean;
}

/** A finding that is listed below the one that the screen explains. */
interface ListedFinding {
  /** The test case or the seed that shows it. */
  readonly name: string;
  readonly headline: string;
  readonly severity: string;
  readonly consequence: string;
  readonly location?: SourceLocation | undefined;
  readonly replay?: string | undefined;
}

export interface FailureScreen {
  /** Default: `fail`. `unfinished` is a step of the tutorial that is not done, although no rule is violated. */
  readonly verdict?: 'fail' | 'undecided' | 'unfinished' | 'error';
  /** What went wrong, in one sentence. */
  readonly headline: string;
  /** Set if the node's code has stopped a stage, for example with an endless loop, before it could write a report. */
  readonly isSimulationError?: true;
  /** The node that was tested. */
  readonly node?: string;
  /** An exception or a panic that a node printed, and its position in the source. */
  readonly exception?: readonly Row[];
  readonly location?: SourceLocation | undefined;
  /** The steps of a shrunk plan, one line each. */
  readonly faults?: readonly string[];
  readonly steps?: readonly ScreenStep[];
  /** Lines of evidence that are quoted as they are, such as a panic or a build error. */
  readonly output?: readonly string[];
  /** The explanation: what was expected, what was seen, and the violated rule. */
  readonly facts?: readonly Row[];
  /** Further findings, worst first. */
  readonly bugs?: readonly ListedFinding[];
  /** Further failures. Each gets one line, or is only counted. */
  readonly others?: readonly string[];
  /** What passed, and what was skipped or inconclusive. Each text starts with its number. */
  readonly counts?: readonly Row[];
  /** Remarks, which get the room that is left. */
  readonly notes?: readonly Row[];
  /** The file or folder with the nodes' output. */
  readonly outputPath?: string | undefined;
  /** The command that replays the failure's reproducer. Without a failure, the command that runs the tests again. */
  readonly replay?: string | undefined;
  /** The path of the report with the whole evidence. */
  readonly report?: string | undefined;
  /** Further commands and paths. */
  readonly links: readonly Row[];
}

/** The label of the command that repeats a test which has not failed, and so has no reproducer. */
export const tryAgainLabel = 'try again';

export function showsFailure({ verdict = 'fail' }: Pick<FailureScreen, 'verdict'>): boolean {
  return verdict === 'fail';
}

export function replayRow(screen: Pick<FailureScreen, 'verdict' | 'replay'>): Row {
  return [showsFailure(screen) ? 'replay' : tryAgainLabel, screen.replay ?? ''];
}

/** Returns all commands and paths. They are never wrapped or cut, so they can be copied. */
export function linkRows(screen: FailureScreen): Row[] {
  const { outputPath = '', report = '', links } = screen;
  const rows: Row[] = [['output', outputPath], replayRow(screen), ['report', report], ...links];
  return rows.filter(([, text]) => text !== '');
}

/** Returns the screen for `--json`, whose `links` include the replay command and the report. */
export function screenToJson(screen: FailureScreen | undefined): object | undefined {
  if (screen === undefined) return undefined;
  const all = linkRows({ ...screen, verdict: 'fail' });
  const [facts, counts, notes, links] = [screen.facts, screen.counts, screen.notes, all].map((rows) =>
    rows?.map(([label, text]) => [label, text]),
  );
  return { ...screen, outputPath: undefined, isSimulationError: undefined, facts, counts, notes, links };
}

/** A numbered list, like the requests of an API check or the actions of a reproducer, proves a failure only as a whole. */
export function numberedSteps(sentences: readonly string[]): ScreenStep[] {
  return sentences.map((text, at) => ({ label: `${at + 1}.`, text, isKey: true }));
}

/** Returns the events that a screen tells, as sentences. */
export function eventsOn({ steps = [] }: Pick<FailureScreen, 'steps'>): string[] {
  return steps.map(({ label, text }) => `${label} ${text}`.trim());
}

const reasonsShown = 2;

/** Counts the checks that proved nothing, and gives the first reasons: "3: no rpc (messages); no root (2)". */
export function untestedRow(
  label: 'skipped' | 'inconclusive',
  checks: readonly { readonly name: string; readonly reason: string }[],
): Row {
  const groups = [...Map.groupBy(checks, ({ reason }) => reason.replace(/\.$/, ''))];
  const reasons = groups.slice(0, reasonsShown).map(([reason, group]) => {
    if (group.length === 1) return `${reason} (${group[0]?.name})`;
    return groups.length === 1 ? reason : `${reason} (${group.length})`;
  });
  if (groups.length > reasonsShown) reasons.push('and other reasons');
  return [label, checks.length === 0 ? '' : `${checks.length}: ${reasons.join('; ')}`, 'detail'];
}

/** Counts the passed checks among those that ran: "31 of 33 that ran: terms 14/14, elections 17/19". Empty if none passed. */
export function countBySection(
  sections: readonly { readonly name: string; readonly passed: number; readonly total: number }[],
): string {
  const sum = (field: 'passed' | 'total'): number =>
    sections.reduce((all, section) => all + section[field], 0);
  const parts = sections.map(({ name, passed, total }) => `${name} ${passed}/${total}`);
  return sum('passed') === 0 ? '' : `${sum('passed')} of ${sum('total')} that ran: ${parts.join(', ')}`;
}

export function severityRow({ severity, consequence }: Impact): Row {
  return ['severity', `${severityLabels[severity]}. ${consequence}`, 'detail'];
}
