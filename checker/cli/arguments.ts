/** The command line as data. */
import { parseArgs } from 'node:util';
import { catalogue, withInitial } from '../formats/catalogue.ts';
import { valuesIn } from '../formats/data-reader.ts';
import { type Format, formats } from '../formats/event-reader.ts';

export type Arguments = ReturnType<typeof parseArguments>;

/** The command was called in a way it does not know; the message names the right way. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}

export const usage = `porcupine-ts check FILE --model MODEL [options]

Decides whether a recorded history is linearizable. FILE may be gzip; - is standard input.

  --model MODEL    ${Object.keys(catalogue).join(', ')}
  --format FORMAT  jsonl, edn, txt for Jepsen's history.txt and its log, or html for a picture by Porcupine;
                   by default as the file begins.
                   The model etcd has its own, a FILE for each client.
  --keyed          values are [key value]; a cas is [key [old new]] or [key old new]
  --initial VALUE  what registers hold at first, such as 0 or '"a"'; for multi-register '{"x": 0}'
  --json           the whole result as JSON
  --html OUT       writes an interactive picture
  --steps N        the search's budget in steps
  --bytes N        the search's budget in bytes
  --seconds N      ends the check after so long
  --first          stops at the first key that is illegal

Exit codes: 0 linearizable, 1 illegal, 3 undecided or nothing to check, 64 usage or unreadable history,
70 the program failed.
`;

/** Files are paths, or `-` for standard input. */
export function parseArguments(argv: readonly string[]) {
  const { values, positionals } = parse(argv);
  const [command, file, ...more] = positionals;
  const { model, format, initial } = values;
  if (command !== 'check')
    throw new UsageError(`The command is ${command ?? 'missing'}: only "check" is known.`);
  if (file === undefined)
    throw new UsageError('A history is missing: give its path, or - for standard input.');
  if (more.length > 0 && model !== 'etcd') {
    throw new UsageError(`There is more than one history: ${more.join(', ')}.`);
  }
  if (model === undefined || !Object.hasOwn(catalogue, model)) {
    throw new UsageError(
      `The model is ${model ?? 'missing'}: give --model and one of ${Object.keys(catalogue).join(', ')}.`,
    );
  }
  if (format !== undefined && !isFormat(format)) {
    throw new UsageError(`The format is ${format}: it is ${formats.join(', ')}.`);
  }
  if (initial !== undefined && !withInitial.includes(model)) {
    throw new UsageError(`--initial is for the models ${withInitial.join(', ')}, and not for ${model}.`);
  }
  return {
    ...values,
    files: [file, ...more],
    model,
    format,
    initial: initial === undefined ? undefined : valueOf(initial),
    steps: count('steps', values.steps),
    bytes: count('bytes', values.bytes),
    seconds: count('seconds', values.seconds),
  };
}

function parse(argv: readonly string[]) {
  try {
    return parseArgs({
      args: [...argv],
      allowPositionals: true,
      options: {
        model: { type: 'string' },
        format: { type: 'string' },
        keyed: { type: 'boolean', default: false },
        initial: { type: 'string' },
        json: { type: 'boolean', default: false },
        html: { type: 'string' },
        steps: { type: 'string' },
        bytes: { type: 'string' },
        seconds: { type: 'string' },
        first: { type: 'boolean', default: false },
      },
    });
  } catch (error) {
    // The sentences after the first are about arguments that begin with a hyphen, and there are none.
    const isError = typeof error === 'object' && error !== null && 'message' in error;
    const [sentence = ''] = String(isError ? error.message : error).split('. ');
    throw new UsageError(`${sentence.replace(/\.$/, '')}.`);
  }
}

function isFormat(text: string): text is Format {
  return formats.some((each) => each === text);
}

/** A value in JSON or EDN; any other word is a text. */
function valueOf(text: string): unknown {
  for (const notation of ['json', 'edn'] as const) {
    try {
      const values = valuesIn(text, notation);
      if (values.length === 1) return values[0];
    } catch {
      // The other notation may fit.
    }
  }
  return text;
}

function count(name: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const number = Number(text);
  if (Number.isSafeInteger(number) && number > 0) return number;
  throw new UsageError(`--${name} is ${text}: it is a whole number above 0.`);
}
