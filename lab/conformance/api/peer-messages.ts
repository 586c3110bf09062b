/** Shows what a node did with its peers while a client waited for it. */
import { describeRequest, describeResponse } from '../../explain/story/message-text.ts';
import type { MessageLine } from '../../formats/history/messages.ts';
import type { Call } from '../../formats/history/rpc.ts';
import { parseJson } from '../../support/parse-json.ts';

/** Captured messages have their commands as JSON text, which may be truncated. */
function withParsedCommands(call: Call): Call {
  if (call.type !== 'AppendEntries') return call;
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
  const shown = [
    ...Map.groupBy(
      sent,
      ({ to, call }) => `${to} ${call.type === 'AppendEntries' && call.entries.length > 0}`,
    ).values(),
  ]
    // The very last request may still be on its way.
    .flatMap((same) => same.findLast(({ id }) => responses.has(id)) ?? same.slice(-1))
    .toSorted((one, other) => one.time - other.time);
  const alike = Map.groupBy(shown, ({ id, call }) => {
    const response = responses.get(id);
    const outcome = response === undefined ? 'no response' : describeResponse(response, call);
    return `${describeRequest(withParsedCommands(call))} → ${outcome}`;
  });
  return [...alike].map(
    ([text, lines]) => `meanwhile, ${node} to ${lines.map(({ to }) => to).join(', ')}: ${text}`,
  );
}
