import { expect, test } from '@jest/globals';
import type { Option } from 'commander';
import { commands } from './commands.ts';
import { buildProgram } from './program.ts';

/** A flag is for a duration if its name, its placeholder or its help says so. */
function isDuration({ flags, description, required, optional }: Option): boolean {
  const named = /\b(?:time|timeout|for|duration|interval|wait|ms|(?:milli)?seconds|minutes|hours)\b/;
  return (
    (required || optional) && (named.test(flags) || /\b(?:how|this) long\b|\bduration\b/.test(description))
  );
}

async function durationOptions(name: string): Promise<Option[]> {
  const program = await buildProgram([name], () => undefined);
  const own = program.commands.filter((command) => command.name() === name);
  return [...own, ...own.flatMap((command) => command.commands)]
    .flatMap(({ options }) => options)
    .filter(isDuration);
}

test('every flag for a duration takes 30, 30s and 5m', async () => {
  const found: string[] = [];
  for (const { name } of commands)
    for (const [text, ms] of Object.entries({ 30: 30_000, '30s': 30_000, '5m': 300_000 })) {
      // An option remembers its first value, so each needs a new program.
      for (const at of (await durationOptions(name)).keys()) {
        const option = (await durationOptions(name))[at];
        const flag = `${name} ${option?.long}`;
        found.push(flag);
        expect([flag, option?.parseArg?.<unknown>(text, undefined)]).toEqual([flag, ms]);
      }
    }
  expect(found).toEqual(expect.arrayContaining(['test --time', 'verify --for', 'replay --for']));
});

test.each(['0', '0s', '1m30', '-1', '30ms', 'm', '', '25h'])(
  'the duration "%s" is a usage error',
  async (text) => {
    const [option] = await durationOptions('verify');
    expect(() => option?.parseArg?.(text, undefined)).toThrow(`not "${text}"`);
  },
);
