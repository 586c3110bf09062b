/** Finds what a clerk did wrong, by comparing its results with the responses that it got. */
import { entriesOf } from '../../../formats/recording/values.ts';
import { clerksId, describeCall, describeResult } from '../../clocked/clerks/clerk-call.ts';
import { calls, mentions, type CodeLine, type ServiceFunction } from './service-code.ts';
import {
  valuesIn,
  type ClerkAttempt,
  type ServiceRun,
  type SuspectLine,
  type TracedCall,
} from './service-run.ts';

/** The course's `ErrWrongLeader`, and the errors that solutions add to it. */
const refusal = /^(?:Err)?\W*(?:(?:Wrong|Not?)\W?Leader|Time\W?out)/i;
const results = ['OK', 'ErrNoKey', 'ErrVersion'];

/** Returns the request whose response the clerk got last before it returned. */
export function decisiveAttempt({ attempts, returned = Infinity }: TracedCall): ClerkAttempt | undefined {
  return attempts
    .filter(({ received = Infinity }) => received <= returned && received < Infinity)
    .toSorted((a, b) => Number(a.received) - Number(b.received))
    .at(-1);
}

/** Returns the function with the loop around a `Call`, which may be in a function of its own. */
function retryLoop(run: ServiceRun, { began, attempts }: TracedCall): ServiceFunction | undefined {
  const last = attempts.at(-1);
  const ran = run.ran(clerksId, began, last?.sent);
  const callers = new Set(run.code.own([last?.at]).map(({ owner }) => owner));
  for (const callee of callers) {
    if (callee.lines.some(({ text }) => /^(?:for|goto)\b/.test(text))) return callee;
    for (const line of ran) if (calls(line, callee)) callers.add(line.owner);
  }
  return [...callers][0] ?? ran[0]?.owner;
}

/** Returns the `return` of a call. In the API with versions, that is in the function which chooses the error. */
export function returnLine(run: ServiceRun, call: TracedCall): CodeLine | undefined {
  const { began, returned = began, input } = call;
  const owners = run.ran(clerksId, began, returned).map(({ owner }) => owner);
  const error = input.f === 'put' ? 'ErrMaybe' : call.result?.err;
  const owner =
    owners.find(({ lines }) => lines.some((line) => mentions(line, error))) ?? retryLoop(run, call);
  const isReturn = (line: CodeLine): boolean =>
    line.owner === owner && /^(?:return|break)\b|\{ return /.test(line.text);
  return (
    run.ran(clerksId, returned).findLast(isReturn) ?? owner?.lines.findLast(isReturn) ?? owner?.lines.at(-1)
  );
}

/** Finds a result that does not follow from the responses. */
export function unfoundedResult(run: ServiceRun, call: TracedCall): SuspectLine | undefined {
  const { result, returned, attempts } = call;
  if (result === undefined || returned === undefined) return undefined;
  const attempt = decisiveAttempt(call);
  const got = valuesIn(attempt?.response);
  const { value = '', version = 0, err } = result;
  const [refused, stated] = [
    got.find((text) => refusal.test(text)),
    got.find((text) => results.includes(text)),
  ];
  const why = (): string | undefined => {
    if (attempt === undefined) return 'no server had responded';
    if (refused !== undefined) return `the last response was ${refused}`;
    if (err === 'ErrMaybe') {
      if (stated === 'OK') return 'the last response was OK';
      return attempts.length === 1 && stated !== undefined ? 'it had sent only one request' : undefined;
    }
    if (err !== undefined && stated !== undefined && err !== stated) return `the last response was ${stated}`;
    if (err !== undefined && err !== 'OK' && attempts.length > 1 && run.storesOf(call).length > 0)
      return 'one of its earlier requests took effect';
    const hasValue =
      value === ''
        ? !got.some((text) => /^\[\d+\]/.test(text))
        : got.some((text) => text.startsWith(value.slice(0, 100)));
    const hasVersion = version === 0 || got.includes(String(version));
    return call.input.f !== 'get' || (hasValue && hasVersion)
      ? undefined
      : 'the last response had another value';
  };
  const reason = why();
  if (reason === undefined) return undefined;
  return { event: returned, at: returnLine(run, call), did: `${describeResult(call)}, although ${reason}` };
}

/** Returns the line at which a clerk numbers its requests, or else its `Call`. */
export function numberingLine(
  run: ServiceRun,
  call: TracedCall,
  attempt: ClerkAttempt,
  did: string,
): SuspectLine {
  const numbers = valuesIn(attempt.request);
  const loop = retryLoop(run, call);
  const writes = run.events
    .slice(call.began, attempt.sent + 1)
    .flatMap(({ node, writes: all }) => (node === clerksId ? all : []))
    .filter(({ path, value }) => path[0] === `c${call.clerk}` && numbers.includes(String(value as number)));
  const counter = run.code
    .own(writes.map(({ at }) => at))
    .findLast(({ text }) => /\+\+|\+= ?1|Add/.test(text));
  const at = counter ?? run.code.own([attempt.at]).find(({ owner }) => owner === loop) ?? loop?.lines[0];
  return { event: attempt.sent, at, did };
}

/** Returns the line with which a clerk went on after its last request that has ended. */
export function retryLine(run: ServiceRun, call: TracedCall, why: string): SuspectLine {
  const loop = retryLoop(run, call);
  const event = call.attempts.at(-2)?.received ?? call.attempts.at(-1)?.sent ?? call.began;
  const ran = run.ran(clerksId, event, call.attempts.at(-1)?.sent).filter(({ owner }) => owner === loop);
  const at =
    ran.findLast(({ text }) => /\b(?:continue|goto)\b/.test(text)) ??
    ran.findLast(({ text }) => /^(?:\} else )?(?:if|switch)\b/.test(text)) ??
    ran.at(-1) ??
    loop?.lines[0];
  const clerk = `c${call.clerk}`;
  const values = entriesOf(run.fieldsAt(clerksId, event)[clerk])
    .filter(([name, value]) => typeof value === 'number' && loop?.lines.some((line) => mentions(line, name)))
    .map(([name]) => [clerk, name]);
  return { event, at, did: `${describeCall(call)} ${why}`, values };
}

export function isResult({ response }: ClerkAttempt): boolean {
  const got = valuesIn(response);
  return (
    got.some((text) => results.includes(text)) &&
    !got.some((text) => refusal.test(text)) &&
    !got.includes('true')
  );
}
