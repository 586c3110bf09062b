/** Shows what a node did with its peers while a client waited for it. */
import type { MessageLine } from '../../formats/history/messages.ts';
import type { Call } from '../../formats/history/rpc.ts';
import { parseJson } from '../../support/parse-json.ts';
import { carriesEntries, isAppend } from '../harness/calls.ts';
import { describeResponse, transcriptEntryOf } from '../harness/transcript.ts';

/** Captured messages have their commands as JSON text, which may be truncated. */
function withParsedCommands(call: Call): Call {
  if (!isAppend(call)) return call;
  const entries = call.entries.map((entry) => {
    const parsed = typeof entry.command === 'string' ? parseJson(entry.command) : undefined;
    return parsed === undefined ? entry : { ...entry, command: parsed };
  });
  return { ...call, entries };
}

/** Returns, for each peer, the node's last append with entries and its last other request, each with the response. */
export function describePeerMessages(node: string, messages: readonly MessageLine[]): string[] {
  const responses = new Map(messages.flatMap((line) => ('re' in line ? [[line.re, line.answer]] : [])));
  const sent = messages.flatMap((line) => ('call' in line && line.from === node ? line : []));
  const shown = [...Map.groupBy(sent, ({ to, call }) => `${to} ${carriesEntries(call)}`).values()]
    // The very last request may still be on its way.
    .flatMap((same) => same.findLast(({ id }) => responses.has(id)) ?? same.slice(-1))
    .toSorted((one, other) => one.time - other.time);
  const alike = Map.groupBy(shown, ({ id, to, call }) => {
    const response = responses.get(id);
    const outcome = response === undefined ? 'no response' : describeResponse(response, call);
    return `${transcriptEntryOf(node, to, withParsedCommands(call)).says} → ${outcome}`;
  });
  return [...alike].map(
    ([text, lines]) => `meanwhile, ${node} to ${lines.map(({ to }) => to).join(', ')}: ${text}`,
  );
}
