/** Formats the result for the command line. */
import type { Operation } from '../operation.ts';
import type { CheckResult, PartitionResult, Wording } from '../result.ts';
import type { ReadHistory } from './read-history.ts';

/**
 * Returns the functions that format clients and times in explanations. A time is shown in seconds or as a
 * date if the event has a timestamp, and otherwise as the event's number.
 */
export function wordingOf({ history, timeOf, names }: ReadHistory): Wording {
  const nanosecondsInSecond = 1e9;
  const nanosecondsInMillisecond = 1e6;
  /** Times of at least this many nanoseconds are treated as Unix timestamps, and are printed as dates. */
  const earliestDate = 1e18;
  const when = (position: number) => {
    const time = timeOf(position);
    if (time === undefined) return `event ${position}`;
    if (time >= earliestDate) return new Date(time / nanosecondsInMillisecond).toISOString();
    return `${(time / nanosecondsInSecond).toFixed(3)} s`;
  };
  let byId: ReadonlyMap<number, Operation> | undefined;
  const find = (id: number) => {
    byId ??= new Map(history.map((operation) => [operation.id, operation]));
    return byId.get(id) ?? { process: 0, call: 0, return: 0 };
  };
  return {
    who: (id) => {
      const { process } = find(id);
      return `process ${names.get(process) ?? process}`;
    },
    began: (id) => when(find(id).call),
    ended: (id) => when(find(id).return),
  };
}

/**
 * Adapts a result for the command line in two ways. A history without any successful operation becomes
 * undecided. The reason for an undecided verdict is reworded to name flags instead of library options.
 */
export function asChecked(result: CheckResult, history: readonly Pick<Operation, 'outcome'>[]): CheckResult {
  if (!history.some(({ outcome }) => outcome === 'ok')) {
    const reason = 'no operation completed successfully, so nothing was checked';
    const partitions = result.partitions.map(({ key, engine }): PartitionResult => ({
      key,
      engine,
      verdict: 'undecided',
      reason,
    }));
    return { verdict: 'undecided', reason, partitions };
  }
  return result.reason === undefined ? result : { ...result, reason: inOptions(result.reason) };
}

/** Maps phrases that mention library options to phrases that mention the corresponding command-line flags. */
const options = {
  'a larger budget.steps': 'a larger --steps',
  'a larger budget.bytes': 'a larger --bytes',
  'the caller stopped the search; more time would decide it':
    'the --seconds limit was reached; more time would decide it',
} as const;

function inOptions(reason: string): string {
  return Object.entries(options).reduce((text, [phrase, option]) => text.replaceAll(phrase, option), reason);
}

export function asJson(result: CheckResult, wording: Wording): unknown {
  return {
    ...result,
    partitions: result.partitions.map(({ violation, ...partition }) => ({
      ...partition,
      ...(partition.reason !== undefined && { reason: inOptions(partition.reason) }),
      ...(violation !== undefined && {
        violation: { ...violation, explanation: violation.explain(wording) },
      }),
    })),
  };
}

export function asText(result: CheckResult, wording: Wording): string {
  const lines = [result.reason === undefined ? result.verdict : `${result.verdict}: ${result.reason}`];
  for (const { violation } of result.partitions) {
    if (violation !== undefined) lines.push(`${violation.anomaly}: ${violation.explain(wording)}`);
  }
  return `${lines.join('\n')}\n`;
}
