/** Passes the cases of a transcript file to the monitor. */
import type { MessageLine } from '../../../../formats/history/messages.ts';
import { parseJson } from '../../../../support/parse-json.ts';
import type { Violation } from '../../violation.ts';
import { checkCapture } from '../check-capture.ts';
import { checkMessage } from '../check-message.ts';
import { checkResponses, writesWithKnownOutcome } from '../check-responses.ts';
import { MessageIndex } from '../message-index.ts';
import { linesOf, MonitorScript, type ScriptLine } from './transcript.ts';

/** Returns the text of a file, with the actual findings in place of the expected ones. */
export function withFindings(fileText: string, file: string): string {
  const output: string[] = [];
  let shared: ScriptLine[] = [];
  let own: ScriptLine[] | undefined;
  let unchecked: ScriptLine | undefined;
  let isInFindings = false;
  const requireChecked = (): void => {
    if (unchecked !== undefined) throw new Error(`${unchecked.place}: expected "----" after this line`);
  };
  for (const line of linesOf(fileText, file)) {
    const { text } = line;
    isInFindings &&= text.startsWith('  ');
    if (isInFindings) continue;
    output.push(text);
    if (text === '' || text.startsWith('#')) continue;
    if (text === '----') {
      const findings = findingsOf(new MonitorScript([...shared, ...(own ?? [])]));
      output.push(...(findings.length === 0 ? ['no findings'] : findings).map((found) => `  ${found}`));
      isInFindings = true;
    } else if (text.startsWith('test: ')) {
      requireChecked();
      [shared, own] = [[], undefined];
    } else if (text.startsWith('case: ')) {
      if (own !== undefined) requireChecked();
      own = [];
    } else (own ?? shared).push(line);
    unchecked = isInFindings ? undefined : line;
  }
  requireChecked();
  return `${output.join('\n')}\n`;
}

function findingsOf(transcript: MonitorScript): string[] {
  const { testedNode, messages, events, voterSets, responses, pendingWrites } = transcript;
  if (responses.length + pendingWrites.length > 0) return findingsOfResponses(transcript);
  if (testedNode !== undefined) return violationsOfOneNode(transcript).map(describe);
  return checkCapture(
    messages,
    { voters: voterSets[0]?.voters ?? [], outgoing: [] },
    events,
    transcript.guarantees,
  ).violations.map(describe);
}

function findingsOfResponses({
  messages,
  voterSets,
  responses,
  pendingWrites,
  guarantees,
}: MonitorScript): string[] {
  const index = MessageIndex.of(messages);
  const { violations } = checkResponses(
    index,
    responses,
    (fromNs) => voterSets.filter(({ untilNs }) => fromNs < untilNs),
    { guarantees },
  );
  const known = writesWithKnownOutcome(index, pendingWrites);
  return [
    ...violations.map(describe),
    ...known.map(({ node, value }) => `${node} knows the outcome of ${value}`),
  ];
}

function violationsOfOneNode({ testedNode, messages, events }: MonitorScript): Violation[] {
  const index = new MessageIndex({
    isTracked: (node) => node === testedNode,
    voterConfigs: [],
    initialEntries: 0,
  });
  const inOrder = [...events.map((event) => ({ ...event, time: event.timeNs })), ...messages].toSorted(
    (a, b) => a.time - b.time,
  );
  return inOrder.flatMap((line) => {
    if ('kind' in line) {
      if (line.kind !== 'down')
        throw new Error(`"only" supports no event but "down", and found ${line.kind}`);
      index.node(line.node).restarted();
      return [];
    }
    const message = index.addLine(withParsedCommands(line));
    return message === undefined ? [] : checkMessage(index, message);
  });
}

/** A capture has commands as text, but the harness of a test case has their values. */
function withParsedCommands(line: MessageLine): MessageLine {
  if (!('call' in line) || line.call.type !== 'AppendEntries') return line;
  const entries = line.call.entries.map((entry) =>
    typeof entry.command === 'string' ? { ...entry, command: parseJson(entry.command) } : entry,
  );
  return { ...line, call: { ...line.call, entries } };
}

function describe({ rule, impact, message }: Violation): string {
  return `${rule}${impact === undefined ? '' : ` (${impact.severity})`}: ${message}`;
}
