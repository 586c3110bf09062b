import { expect, test } from '@jest/globals';
import { Command } from 'commander';
import { nodeSpec } from '../cluster/node-spec.ts';
import { catalogue } from '../conformance/api/catalogue.ts';
import { allCases } from '../conformance/cases/all-cases.ts';
import { addVerifyOptions, rejectUnusedFlags, selectingFlags, type VerifyOptions } from './verify-options.ts';
import { verifyRequest } from '../prepare/suites.ts';

async function resolve(line: string) {
  const options = addVerifyOptions(new Command().exitOverride())
    .parse(line.split(' '), { from: 'user' })
    .opts<VerifyOptions>();
  rejectUnusedFlags(options);
  const { named: names } = await verifyRequest(nodeSpec({ cmd: 'node' }), {
    stages: options.stage,
    only: options.only,
  });
  return { names, rerun: [...selectingFlags(options).values()].join(' ').replaceAll("'", '') };
}

test.each([
  ['--only one-vote', ['conformance']],
  ['--only one-leader,crash-in-vote', ['api', 'crash-points']],
  ['--stage conformance,crash-points --only 5.4.1', ['conformance']],
  ['--stage course-tests --only 3C --seed 4 --no-stalls', ['course-tests']],
  ['--stage search --for 30s', ['search']],
])('%s runs %j, and is repeated in the command after a failure', async (line, names) => {
  expect(await resolve(line)).toEqual({ names, rerun: line });
});

test.each([
  '--only no-such-name',
  '--stage api --only one-vote',
  '--only one-vote --seed 1',
  '--stage cluster --for 5m',
  '--part election --step 1',
  '--rubric default --expected-failures list.yaml',
  '--step 1 --thorough',
  '--all-stages --only one-vote',
  '--from-start',
])('%s is a usage error', async (line) => {
  await expect(resolve(line)).rejects.toMatchObject({ code: 'usage' });
});

test('no name for --only means both an API check and a test case', () => {
  const ofApi = catalogue.flatMap(({ name, section }) => [name, section]);
  expect(allCases.flatMap(({ name, rule }) => [name, rule]).filter((name) => ofApi.includes(name))).toEqual(
    [],
  );
});
