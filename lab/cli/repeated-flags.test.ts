import { expect, test } from '@jest/globals';
import type { Command } from 'commander';
import { commands } from './commands.ts';
import { buildProgram } from './program.ts';
import { waiversNamed } from '../teach/tutorial/steps.ts';

async function commandOf(name: string): Promise<Command> {
  const program = await buildProgram([name], () => undefined);
  return program.commands.find((command) => command.name() === name) ?? program;
}

async function optionsOf(name: string, ...words: string[]) {
  const command = await commandOf(name);
  command.parseOptions(words);
  return command.opts();
}

test.each([
  ['verify --stage api --stage search', { stage: ['api', 'search'] }],
  ['verify --only one-vote --only stale-term,log-matching', { only: 'one-vote,stale-term,log-matching' }],
  ['grade --part 3a --part 3b', { part: '3a,3b' }],
  ['test --nemesis kill --nemesis pause', { nemesis: ['kill', 'pause'] }],
  ['test --plan a.scenario b.scenario --plan c.yaml', { plan: ['a.scenario', 'b.scenario', 'c.yaml'] }],
  ['test --env A=1 --env B=2 --env A=1', { env: { A: '1', B: '2' } }],
  ['test --nemesis kill --nemesis pause --nemesis kill', { nemesis: ['kill', 'pause'] }],
  ['test --seed 7 --seed 7', { seed: 7 }],
])('%s keeps every value', async (line, options) => {
  const [name = '', ...words] = line.split(' ');
  expect(await optionsOf(name, ...words)).toMatchObject(options);
});

test.each([
  ['test --adapter etcd --adapter nats', '--adapter'],
  ['test --env A=1 --env A=2', '--env'],
  ['test --nemesis kill --nemesis none', 'none cannot be combined'],
  ['test --nemesis all --nemesis kill', 'all cannot be combined'],
  ['test --nemesis kill,none', 'none cannot be combined'],
  ['verify --seed 5 --seed 4', 'takes one value'],
  ['verify --cluster docker --cluster process', '--cluster'],
])('%s is a usage error', async (line, flag) => {
  const [name = '', ...words] = line.split(' ');
  await expect(optionsOf(name, ...words)).rejects.toMatchObject({
    code: 'usage',
    message: expect.stringContaining(flag),
  });
});

test('none cannot be one of several waivers', () => {
  expect(() => waiversNamed('pre-vote,none', [])).toThrow('--waive none');
});

const samples = [
  ['3', '4'],
  ['3s', '4s'],
  ['2000', '2001'],
  ['A=1', 'B=1'],
  ['1/2', '2/2'],
  ['kill', 'pause'],
  ['api', 'search'],
];

test.each(commands.map(({ name }) => name))('no flag of %s drops the first of two values', async (name) => {
  const outcomeOf = (...words: string[]) => optionsOf(name, ...words).catch(() => 'rejected');
  const { options } = await commandOf(name);
  for (const { long = '', argChoices } of options.filter(({ required, optional }) => required || optional)) {
    let tried = 0;
    for (const [first = '', second = ''] of argChoices === undefined ? samples : [argChoices]) {
      const alone = await outcomeOf(long, second);
      if (alone === 'rejected') continue;
      expect([long, await outcomeOf(long, first, long, second)]).not.toEqual([long, alone]);
      tried += 1;
      break;
    }
    expect([long, tried]).toEqual([long, 1]);
  }
});
