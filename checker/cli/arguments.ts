/** Parses the command line. */
import { parseArgs } from 'node:util';
import { catalogue, withInitial } from '../formats/catalogue.ts';
import { valuesIn } from '../formats/data-reader.ts';
import { type Format, formats } from '../formats/event-reader.ts';

export type Arguments = ReturnType<typeof parseArguments>;

/** Invalid command-line arguments. The message names the correct usage. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}

export const usage = `porcupine-ts check FILE --model MODEL [options]

Decides whether a recorded history is linearizable. FILE.gz is unpacked; - is standard input.

  --model MODEL    ${Object.keys(catalogue).join(', ')}
  --format FORMAT  jsonl, edn, txt for Jepsen's history.txt and its log, or html for a Porcupine visualization;
                   by default detected from the start of the file.
                   The model etcd has its own format, with one FILE per client.
  --keyed          values are [key value]; a cas is [key [old new]] or [key old new]
  --initial VALUE  initial value of registers, such as 0 or '"a"'; for multi-register '{"x": 0}'
  --json           prints the whole result as JSON
  --html OUT       writes an interactive visualization
  --steps N        the search's budget in steps
  --bytes N        the search's budget in bytes
  --seconds N      time limit for the check
  --first          stops at the first key that is illegal

Exit codes: 0 linearizable, 1 illegal, 3 undecided or nothing to check, 64 usage or unreadable history,
70 the program failed.
`;

/** Parses and validates the arguments. Each entry of `files` is a path, or `-` for standard input. */
export function parseArguments(argv: readonly string[]) {
  const { values, positionals, tokens } = parse(argv);
  // `parseArgs` keeps only the last value of a flag.
  for (const token of tokens)
    if (token.kind === 'option' && token.value !== undefined && token.value !== values[token.name])
      throw new UsageError(`--${token.name} has two values: remove one of them.`);
  const [command, file, ...more] = positionals;
  const { model, format, initial } = values;
  if (command !== 'check')
    throw new UsageError(`The command is ${command ?? 'missing'}: the only command is "check".`);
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
    throw new UsageError(`The format is ${format}: it must be one of ${formats.join(', ')}.`);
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
      tokens: true,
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
    // Keep only the first sentence of Node's error. The rest is irrelevant advice on positional arguments
    // that start with a hyphen.
    const isError = typeof error === 'object' && error !== null && 'message' in error;
    const [sentence = ''] = String(isError ? error.message : error).split('. ');
    throw new UsageError(`${sentence.replace(/\.$/, '')}.`);
  }
}

function isFormat(text: string): text is Format {
  return formats.some((each) => each === text);
}

/** Parses a JSON or EDN value. Any other text is treated as a string. */
function valueOf(text: string): unknown {
  for (const notation of ['json', 'edn'] as const) {
    try {
      const values = valuesIn(text, notation);
      if (values.length === 1) return values[0];
    } catch {
      // Try the other notation.
    }
  }
  return text;
}

function count(name: string, text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const number = Number(text);
  if (Number.isSafeInteger(number) && number > 0) return number;
  throw new UsageError(`--${name} is ${text}: it must be a positive integer.`);
}
