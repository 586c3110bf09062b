/** Finds the line that decided a server's response to a clerk. */
import { mentions, sends, waits, type CodeLine } from './service-code.ts';
import { textOf, type ClerkAttempt, type ServiceRun } from './service-run.ts';

/** Matches a comparison of two values of which neither is a constant, such as the terms of an entry and a request. */
const comparison = /[\w)\]] ?[!=]= ?(?!nil\b|true\b|false\b|(?:rpc\.)?[A-Z]\w*(?![\w.(]))[*a-zA-Z]/;

/** Returns the lines that ran while a request was handled, in its handler and in the functions that this calls. */
function handlerLines(
  run: ServiceRun,
  { server, request, arrived = 0, answered = arrived }: ClerkAttempt,
): CodeLine[] {
  const ran = run.ran(server, arrived, answered);
  return [...run.code.within(run.code.handlerOf(textOf(request.type)))].flatMap((each) =>
    ran.filter(({ owner }) => owner === each),
  );
}

/** For a response that did not wait for the log: the line that read one of these maps, or else the last one. */
export function shortcutLine(
  run: ServiceRun,
  attempt: ClerkAttempt,
  maps: readonly string[],
): CodeLine | undefined {
  const lines = handlerLines(run, attempt);
  return (
    lines.find((line) => maps.some((map) => mentions(line, map))) ??
    lines.findLast(({ owner }) => owner === lines[0]?.owner)
  );
}

/**
 * Returns the comparison that matches an applied entry to the request: after the handler's wait, or else before the
 * applier's send. Without either, it returns the wait.
 */
export function matchingLine(run: ServiceRun, attempt: ClerkAttempt): CodeLine | undefined {
  const lines = handlerLines(run, attempt);
  const owners = [...new Set(lines.map(({ owner }) => owner))];
  const pauses = owners.flatMap((owner) => owner.lines).filter(({ text }) => waits.test(text));
  const wait = pauses.find(({ text }) => !/\btime\.|\.C\b/.test(text)) ?? pauses[0];
  if (wait === undefined) return lines.at(-1);
  const isAfterWait = (line: CodeLine): boolean => {
    const pause = line.owner.lines.find(
      (each) => waits.test(each.text) || run.code.calledBy([each]).has(wait.owner),
    );
    return pause !== undefined && line.line > pause.line;
  };
  const applied = run
    .ran(attempt.server, attempt.answered ?? 0)
    .filter(({ owner }) => !owners.includes(owner));
  const send = applied.findLast(({ text }) => sends.test(text));
  const isBeforeSend = (line: CodeLine): boolean =>
    line.owner === send?.owner && line.line < send.line && send.line - line.line <= guardLinesMax;
  const checks = run.code.calledBy(lines.filter((line) => line.text.startsWith('if ') && isAfterWait(line)));
  return (
    lines.find((line) => comparison.test(line.text) && (isAfterWait(line) || checks.has(line.owner))) ??
    applied.findLast((line) => comparison.test(line.text) && isBeforeSend(line)) ??
    wait
  );
}

/** A comparison further above a send is about something else, such as the kind of operation. */
const guardLinesMax = 10;

/** Whether another leader has replaced the entry that a request added to the log. */
export function isEntryLost(
  run: ServiceRun,
  { server, arrived = 0, answered = arrived }: ClerkAttempt,
  key: string,
): boolean {
  const entries = run.events
    .slice(arrived, answered + 1)
    .flatMap(({ node, writes }) => (node === server ? writes : []))
    .filter(({ at }) => run.code.own([at]).length === 0)
    .map(({ value }) => JSON.stringify(value ?? null))
    .filter((text) => text.includes(`"${key}`));
  return entries[0] === undefined || !JSON.stringify(run.fieldsAt(server, answered)).includes(entries[0]);
}
