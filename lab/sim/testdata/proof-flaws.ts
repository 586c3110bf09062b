/** The properties that the proof of every failed test case has, read from its transcript, its steps and its diagram. */
import { raftRules } from '../../check/rules/rules.ts';
import { caseDiagram } from '../../conformance/report/case-diagram.ts';
import type { TranscriptEntry } from '../../conformance/harness/transcript.ts';
import { ruleRows } from '../../conformance/report/describe-failure.ts';
import { mergedLines, transcriptSteps } from '../../conformance/report/transcript-lines.ts';
import { failureHeadline, isDeviation, type CaseResult } from '../../conformance/fixture/case-result.ts';
import { markup } from '../../support/escape.ts';

/** A proof is never cut. This limit only notices an assertion that cites nearly everything. */
const keyStepsMax = 28;
/** Three lines of a terminal with 100 columns. */
const headlineLengthMax = 270;

const ruleSentences = Object.values(raftRules).map(({ says }) => says.slice(0, -1));

const isRequest = ({ kind }: TranscriptEntry): boolean => kind === 'call' || kind === 'request';
const isReturn = (one: TranscriptEntry, other: TranscriptEntry): boolean =>
  one.from === other.to && one.to === other.from;

/** A transcript does not link a response to its request. It is certain only if nothing else is open between the two. */
function certainResponseTo(at: number, lines: readonly TranscriptEntry[]): TranscriptEntry | undefined {
  const request = lines[at];
  if (request === undefined || !isRequest(request) || request.to !== 'n1') return undefined;
  const isRelated = (line: TranscriptEntry): boolean =>
    isRequest(line) ? line.from === request.from : line.kind === 'answer' && isReturn(line, request);
  const past = lines.slice(0, at).filter(isRelated);
  const next = lines.slice(at + 1).find(isRelated);
  return 2 * past.filter(isRequest).length === past.length && next?.kind === 'answer' ? next : undefined;
}

/** Returns the properties that a result lacks, each with the name of its test case. */
export function flawsOfProof(result: CaseResult): string[] {
  if (!isDeviation(result)) return [];
  const { advice, isTimeout, isCrash, rule } = result;
  const [cited] = result.evidence;
  const { transcript, events, witness: at = -1 } = cited;
  const isInaction = advice !== undefined || isTimeout === true || rule === 'clients-answered';
  const keys = transcriptSteps(cited).filter(({ isKey }) => isKey === true);
  const keyLines = new Set(events.map((position) => transcript[position]));
  const [witness, past] = [transcript[at], transcript.slice(0, Math.max(0, at))];
  const restart = past.findLast(({ says }) => says.endsWith('restarted'));
  const diagram = caseDiagram(mergedLines(cited)).text;
  const proof = transcript.slice(0, (events.at(-1) ?? -1) + 1);
  const before = witness === undefined ? proof : past;
  const showsLast = (pattern: RegExp): boolean => {
    const [last] = pattern.exec(before.findLast(({ says }) => pattern.test(says))?.says ?? '') ?? [];
    return last === undefined || keys.some(({ text }) => text.includes(last));
  };
  const rows = new Map(ruleRows(result).map(([label, text]) => [label, text]));
  const properties = {
    'has key steps': keys.length > 0,
    'has few key steps': keys.length <= keyStepsMax,
    'has a witness': events.includes(at) || isInaction || isCrash === true,
    'has the request of each key response': proof.every(
      (line, position) =>
        !keyLines.has(line) ||
        line.kind !== 'answer' ||
        proof
          .slice(0, position)
          .some((each) => keyLines.has(each) && isRequest(each) && isReturn(each, line)),
    ),
    'has the response to each key request': proof.every((line, position) => {
      const response = keyLines.has(line) ? certainResponseTo(position, proof) : undefined;
      return response === undefined || keyLines.has(response);
    }),
    'has the last request of the operator': showsLast(/^(?:POST|PUT) \/.*/),
    'has the last configuration entry': showsLast(/\bvoters(?: n\d+)+/),
    'has the exit': isCrash !== true || keys.some(({ text }) => text === 'n1 exits'),
    'says what was expected':
      rows.has('rule') || rows.has('expected') || failureHeadline(result).includes(result.expected),
    'states no unproven rule':
      result.provenRule !== undefined ||
      ![...rows.values()].some((text) => ruleSentences.some((says) => text.includes(says))),
    'has the last restart before the witness': restart === undefined || keyLines.has(restart),
    'draws every key step': keys.every(({ text }) => diagram.includes(markup`◆ ${text}`.text)),
    'has a short headline': failureHeadline(result).length <= headlineLengthMax,
  };
  return Object.entries(properties).flatMap(([property, holds]) =>
    holds ? [] : `${result.name}: ${property}`,
  );
}
