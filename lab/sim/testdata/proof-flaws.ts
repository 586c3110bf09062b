/** The properties that the proof of every failed test case has, read from its transcript, its steps and its diagram. */
import { caseDiagram } from '../../conformance/report/case-diagram.ts';
import { mergedLines, transcriptSteps } from '../../conformance/report/transcript-lines.ts';
import { failureHeadline, isDeviation, type TestResult } from '../../conformance/runner/test-result.ts';
import { markup } from '../../support/escape.ts';

const keyStepsMax = 14;
/** Three lines of a terminal with 100 columns. */
const headlineLengthMax = 270;

/** Returns the properties that a result lacks, each with the name of its test case. */
export function flawsOfProof(result: TestResult): string[] {
  if (!isDeviation(result)) return [];
  const { transcript, outcome, isTimeout, isCrash, rule } = result;
  const isInaction = outcome === 'advice' || isTimeout === true || rule === 'clients-answered';
  const keys = transcriptSteps(transcript).filter(({ isKey }) => isKey === true);
  const at = transcript.findIndex(({ isWitness }) => isWitness === true);
  const [witness, past] = [transcript[at], transcript.slice(0, Math.max(0, at))];
  const diagram = caseDiagram(mergedLines(transcript)).text;
  const properties = {
    'has key steps': keys.length > 0,
    'has few key steps': keys.length <= keyStepsMax,
    'has a witness': witness?.isKey === true || isInaction || isCrash === true,
    'has the request that the witness responds to':
      witness?.kind !== 'answer' ||
      past.some(({ isKey, kind, from }) => isKey === true && kind !== 'answer' && from === witness.to),
    'has the last restart before the witness':
      past.findLast(({ says }) => says.endsWith('restarted'))?.isKey !== undefined ||
      !past.some(({ says }) => says.endsWith('restarted')),
    'draws every key step': keys.every(({ text }) => diagram.includes(markup`◆ ${text}`.text)),
    'has a short headline': failureHeadline(result).length <= headlineLengthMax,
  };
  return Object.entries(properties).flatMap(([property, holds]) =>
    holds ? [] : `${result.name}: ${property}`,
  );
}
