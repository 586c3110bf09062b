/** Finds the line at which a handler decided on a request. A response has no stack, because its handler has returned. */
import type { Call } from '../../formats/history/rpc.ts';
import type { NodeStep, SourceLine } from '../../formats/recording/program-run.ts';
import type { SourceAction } from './action.ts';
import { describeResponse } from './locate-failure.ts';
import {
  acceptance,
  codeAt,
  declarationOf,
  functionAt,
  handlerName,
  isSignificant,
  type Sources,
} from './source-lines.ts';

/** Whether the node granted the vote or accepted the entries. Undefined if its response says neither. */
export function isAccepted({ response }: NodeStep): boolean | undefined {
  return response?.voteGranted ?? response?.success;
}

/** Parts of the names of the functions that handle or send each request. */
const topics: Readonly<Partial<Record<Call['type'], RegExp>>> = {
  RequestVote: /vote|elect|campaign/i,
  AppendEntries: /append|entr|heartbeat/i,
  InstallSnapshot: /snap/i,
};

/** Returns the lines that a step ran in its busiest function, preferably one that is named after the request. */
export function handlerLines({ blocks }: NodeStep, type: Call['type'], sources: Sources): SourceLine[] {
  const lines = blocks
    .flatMap(({ file, line, endLine }) =>
      Array.from({ length: endLine - line + 1 }, (_, at) => ({ file, line: line + at })),
    )
    .filter((at) => isSignificant(codeAt(sources, at)))
    .toSorted((a, b) => a.line - b.line);
  const ran = [...Map.groupBy(lines, (at) => functionAt(sources, at)?.name ?? '')].toSorted(
    ([, a], [, b]) => b.length - a.length,
  );
  const named =
    ran.find(([name]) => handlerName(type).test(name)) ??
    ran.find(([name]) => topics[type]?.test(name) === true && !/^(?:send|persist|reset)/i.test(name));
  return (named ?? ran.find(([name]) => !/persist|encode|ready|advance/i.test(name)))?.[1] ?? [];
}

/** Returns the first line of a starter's handler, for a guest that does not report which lines ran. */
function handlerOf({ request, writes }: NodeStep, sources: Sources): SourceLine | undefined {
  if (request === undefined || writes === undefined) return undefined;
  return declarationOf(sources, handlerName(request.type));
}

/** Shows a request at the line that accepted it, or else at the last condition that its handler tested. */
export function handled(step: NodeStep | undefined, sources: Sources, remark = ''): SourceAction[] {
  if (step?.request === undefined) return [];
  const { request, response, atNs } = step;
  const lines = handlerLines(step, request.type, sources);
  const last = (pattern: RegExp): SourceLine | undefined =>
    lines.findLast((at) => pattern.test(codeAt(sources, at)));
  const verdict = isAccepted(step);
  const at =
    (verdict === true ? last(acceptance) : undefined) ??
    last(/^(?:(?:\} )?else |el)?if /) ??
    lines.at(-1) ??
    handlerOf(step, sources);
  const verb = verdict === undefined ? 'handled' : verdict ? 'accepted' : 'rejected';
  const did =
    response?.voteGranted === true
      ? describeResponse(request.from, request, response)
      : `${verb} ${request.type} of term ${request.term} from ${request.from}`;
  return at === undefined ? [] : [{ atNs, at, did: did + remark }];
}
