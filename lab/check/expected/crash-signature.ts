import { parseExitOutput } from '../../formats/history/exit-output.ts';
import { findException } from '../../formats/history/find-exception.ts';

/**
 * A signature is one line of a user's file. With a lower limit, the entries of existing files would no longer
 * match.
 */
const lengthMax = 120;

/** Returns a crash's message and function, without what varies: the words with digits, and the lists in brackets. */
export function crashSignature(output: string): string {
  const exception = findException(output, 'last');
  const message = (parseExitOutput(output).crash ?? exception?.message ?? 'exit without an exception')
    .slice(0, 10 * lengthMax)
    .replaceAll(/\[[^\]]*\]/g, '[#]')
    .replaceAll(/[\w/]+/g, (word) => (/\d/.test(word) ? '#' : word))
    .slice(0, lengthMax)
    .trim();
  // Users' files of expected failures contain this function.
  const place = exception?.ownFrame?.function;
  return place === undefined ? message : `${message}, in ${place}`;
}
