import { usage } from '../../../support/lab-error.ts';

/** The subset of the submissions that one machine grades: `2/8` is the second of eight subsets. */
export interface Share {
  readonly number: number;
  readonly of: number;
}

const sharesMax = 10_000;

/** @throws LabError `usage` if the text is not a valid share */
export function parseShare(text: string): Share {
  const [, number = 0, of = 0] = (/^(\d+)\/(\d+)$/.exec(text) ?? []).map(Number);
  if (number >= 1 && number <= of && of <= sharesMax) return { number, of };
  const range =
    of >= 1 && of <= sharesMax ? `from 1/${of} to ${of}/${of}` : 'such as 2/8, the second of eight';
  throw usage(`--share expects a share ${range}, not "${text}".`);
}

/**
 * Returns the elements of one share. They are assigned round-robin, so that adjacent submissions, which may
 * be similar, go to different machines.
 */
export function shareOf<Element>(all: readonly Element[], { number, of }: Share): readonly Element[] {
  return all.filter((_, at) => at % of === number - 1);
}
