/** Stops the tests of a guest that does something which virtual time cannot run. */
import type { RecordedEvent } from '../../../formats/recording/recording.ts';
import { findForbiddenCall } from '../guest/forbidden-calls.ts';
import { isGuest, type GuestProgram } from '../guest/guest.ts';
import type { ExceededLimit, SourceLine } from '../../../formats/recording/program-run.ts';
import type { SimulatedProgram } from './simulated-program.ts';
import { excerptOf, functionAt, sourcesOf } from '../../../explain/marks/source-lines.ts';
import { SimulationError, type StoppedTest } from '../../../sim/simulator/simulation-error.ts';

export function errorAt(
  program: Pick<GuestProgram, 'sources'>,
  problem: string,
  at: SourceLine | undefined,
  action: string,
  test?: StoppedTest,
): SimulationError {
  const sources = sourcesOf(program.sources);
  const location = at && {
    ...{ file: at.file, line: at.line, action },
    function: functionAt(sources, at)?.name,
    excerpt: excerptOf(sources, at),
  };
  return new SimulationError(problem, location, undefined, test);
}

/** @throws SimulationError if a source file sleeps, starts a thread, or reads the real clock or real random numbers */
export function requireNoForbiddenCall(program: GuestProgram): void {
  const [call] = program.sources.flatMap((file) => findForbiddenCall(file) ?? []);
  if (call !== undefined) throw errorAt(program, call.problem, call, 'the call is here');
}

const remedies: Readonly<Partial<Record<ExceededLimit['kind'], string>>> = {
  stuck: 'Look for a loop that never ends, or for a wait.',
  slow: 'Look for a long loop, or for a list that grows with every event.',
  'run-work': 'Look for something that it repeats on every tick or response, or that keeps growing.',
  protocol: 'See docs/reference/simulation-protocol.md, and do not print the character U+001E.',
  messages: 'Make sure that each retry differs from the request that was rejected, or waits for a tick.',
};

/** Returns undefined for course code, where a limit only makes one test inconclusive. */
export function limitError(
  program: SimulatedProgram,
  limit: ExceededLimit | undefined,
  test?: StoppedTest,
): SimulationError | undefined {
  if (limit === undefined || !isGuest(program)) return undefined;
  const problem = [limit.message, remedies[limit.kind] ?? []].flat().join(' ');
  return errorAt(program, problem, limit.at, `${limit.node} was here when the lab stopped it`, test);
}

/** @throws SimulationError if a guest has exceeded a limit */
export function requireWithinLimits(
  program: SimulatedProgram,
  limit: ExceededLimit | undefined,
  test?: StoppedTest,
): void {
  const error = limitError(program, limit, test);
  if (error !== undefined) throw error;
}

/** @param trace repeats the test whose two results have differed, and returns what the nodes did */
export async function nondeterminism(
  program: GuestProgram,
  trace: () => Promise<readonly RecordedEvent[]>,
): Promise<SimulationError> {
  const [one, other] = [await trace(), await trace()];
  const effects = (event: RecordedEvent | undefined): string => JSON.stringify({ ...event, prints: [] });
  const at = one.findIndex((event, index) => effects(event) !== effects(other[index]));
  const [event, twin] = [one[at], other[at]]
    .flatMap((each) => each ?? [])
    .toSorted((a, b) => a.atNs - b.atNs);
  const [own, twins] = [event, twin].map((each) => [...(each?.writes ?? []), ...(each?.outputs ?? [])]);
  const differing = own?.find(
    (effect, index) => effect.at && JSON.stringify(effect) !== JSON.stringify(twins?.[index]),
  );
  return errorAt(
    program,
    'Your node is not deterministic: two runs with the same events and seed differed. Look for random numbers, times, addresses, files or an order of iteration that the plumbing does not control.',
    differing?.at ??
      event?.lines.at(-1) ??
      one.slice(at).flatMap(({ outputs }) => outputs.flatMap((each) => each.at ?? []))[0],
    `the runs first differed here, on ${event?.node}`,
  );
}
