/** Keeps the meaning of the scenarios that earlier releases wrote. Those releases accepted lines without an effect. */
import { parseScenario, type ParseOptions } from '../../scenario/parse-scenario.ts';
import { hasSetting } from '../../scenario/settings.ts';

/** The lines with which version 0.8 ended every combination of a state and a fault, in its two forms. */
const combinationEnds = [
  /^let behind = minority except leader ([ab])\nisolate behind\nwrite before\nlet ahead = minority except behind \1\nisolate ahead\n(?:.+\n){1,12}write after\nread-back$/m,
  /^let away = minority except a\nisolate away\nheal a\nstart-clients\nwrite after\nread-back$/m,
];

/** A saved combination has lines that only some states need. They become optional. */
function excuseCombination(text: string): string {
  const actions = text
    .split(/\r\n?|\n/)
    .filter((line) => line !== '' && !line.startsWith('#'))
    .join('\n');
  const isCombination = combinationEnds.some((end) => end.test(actions));
  return isCombination
    ? text.replaceAll(/^(?:heal|start-clients|isolate behind|isolate ahead|send 2 writes to a)$/gm, 'try $&')
    : text;
}

/** Before the setting `shrunk` existed, a comment was the only mark of a shrunk scenario. */
export function migrateShrunkHeader(text: string): string {
  // With a colon, today's header would also ask a replay to prove that it could have shown the failure.
  return hasSetting(text, 'shrunk')
    ? text
    : text.replace(/^# Shrunk from a failed run:/, 'shrunk # from a failed run,');
}

/** A file that is valid runs as it is written. One that version 0.8 saved may have lines that are refused today. */
export function migrateScenarioFile(stored: string, options: ParseOptions): string {
  const text = migrateShrunkHeader(stored);
  const excused = excuseCombination(text);
  return excused !== text && idleLinesOf(text, options).size > 0 ? excused : text;
}

/** Makes the lines optional that have no effect in the text of a compiled scenario. */
export function migrateCompiledText(stored: string, file: string, nodes: number): string {
  const text = excuseCombination(migrateShrunkHeader(stored));
  const idle = idleLinesOf(text, { file, nodes });
  return text
    .split('\n')
    .map((line, at) => (idle.has(at + 1) ? `try ${line}` : line))
    .join('\n');
}

function idleLinesOf(text: string, options: ParseOptions): Set<number> {
  const idle = new Set<number>();
  parseScenario(text, { ...options, onNoEffect: (line) => idle.add(line) });
  return idle;
}
