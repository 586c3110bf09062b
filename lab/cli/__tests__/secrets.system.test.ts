/** No secret reaches a file or the terminal, and a replay starts only what this user's lab has recorded. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { cpSync, existsSync, globSync, readFileSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { shellWord } from '../../support/shell-word.ts';
import { brief, folder, main, singleNodeCommand } from '../testdata/command-line.ts';

const leakyNode = `${process.execPath} ${join(import.meta.dirname, '../testdata/leaky-node.mjs')}`;
const labFunction = `lab() { ${shellWord(process.execPath)} --conditions=raft-lab:source ${shellWord(main)} "$@"; }`;
const lostWrite = 'nodes 1\nwrite x = "one"\nkill all\nrestart all\nwrite y = "two"\nread x\n';

type Result = SpawnSyncReturns<string>;

function shell(line: string, cwd: string, env: NodeJS.ProcessEnv = {}): Result {
  const variables = { ...process.env, RAFT_LAB_COMMAND: 'lab', XDG_STATE_HOME: join(cwd, 'state'), ...env };
  return spawnSync('sh', ['-c', `${labFunction}; ${line}`], { cwd, env: variables, encoding: 'utf8' });
}

const replayIn = ({ stdout }: Result): string => /^ +replay +(.*)$/m.exec(stdout)?.[1] ?? 'false';
const lastLineOf = ({ stderr }: Result): string => stderr.trim().split('\n').at(-1) ?? '';

test('no file and no screen has a secret, and a replay says which ones it needs', async () => {
  const cwd = await folder();
  writeFileSync(join(cwd, 'lost.scenario'), lostWrite);
  const manifest = { name: 'mine', command: 'true', build: 'echo "fetching with $KV_DEPLOY_TOKEN"; false' };
  writeFileSync(join(cwd, 'raft-lab.json'), JSON.stringify(manifest));
  const inherited = { KV_DEPLOY_TOKEN: 'made-up-in-job', KV_PASSWORD: 'linearizable', KV_TOKEN: 'n1' };
  const node = `--cmd '${leakyNode} --password made-up-in-command' --env 'KV_PASS=<made-up-in-"flag">' --env DATABASE_URL=postgres://me:made-up-in-url@db`;
  const run = (line: string): Result => shell(line, cwd, inherited);

  const failed = run(`lab test --plan lost.scenario --no-shrink ${node}`);
  const unfilled = run(replayIn(failed));
  const asked = run('lab replay store/latest');
  const filled = run(
    `lab replay store/latest --no-shrink ${lastLineOf(asked).replaceAll('…', 'made-up-again')}`,
  );
  const crashed = run(`lab verify --stage api --out verified ${node} --env CRASHES=yes`);
  const unbuilt = run('lab verify --out unbuilt');
  const refused = run(`lab test --cluster docker ${node}`);
  const results = [failed, unfilled, asked, filled, crashed, unbuilt, refused];
  expect(results.map(({ status }) => status)).toEqual([1, 64, 64, 1, 1, 64, 64]);
  expect(unbuilt.stderr).toContain('fetching with ***');
  expect(run('lab check store/latest --json').stdout).toContain('"linearizable"');

  const files = globSync('{store,verified}/**', { cwd }).filter((file) => statSync(join(cwd, file)).isFile());
  const texts = files.map((file) => `${file}: ${readFileSync(join(cwd, file), 'utf8')}`);
  expect(files.join()).toMatch(/^(?=.*node\.json)(?=.*junit\.xml)(?=.*summary\.md)(?=.*verify\.html)/);
  expect(texts.join()).toContain('setting *** "***" ***');
  const screens = results.map(({ stdout, stderr }) => stdout + stderr);
  expect([...texts, ...screens].flatMap((text) => text.match(/.{0,60}made-up.{0,20}/g) ?? [])).toEqual([]);
});

test.each<[string, (cwd: string) => NodeJS.ProcessEnv]>([
  ['with a home', () => ({})],
  ['without a writable home', (cwd) => ({ XDG_STATE_HOME: '/dev/null', TMPDIR: cwd })],
])("only the user's own output folder starts its node, %s", async (_, variablesIn) => {
  const cwd = await folder();
  const run = (line: string): Result => shell(line, cwd, variablesIn(cwd));
  writeFileSync(join(cwd, 'lost.scenario'), lostWrite);
  const failed = run(`lab test --plan lost.scenario --no-shrink --cmd '${singleNodeCommand}'`);
  cpSync(realpathSync(join(cwd, 'store/latest')), join(cwd, 'download'), { recursive: true });
  const colleague = shell(replayIn(failed), cwd, { XDG_STATE_HOME: join(cwd, 'colleague') });
  const copies = ['download', 'download/failed.scenario', 'download --shrink'].map((what) =>
    run(`lab replay ${what}`),
  );
  for (const { status, stderr } of [colleague, ...copies])
    expect({ status, stderr }).toEqual({ status: 64, stderr: expect.stringContaining(singleNodeCommand) });
  expect(run(`${replayIn(failed)} --no-shrink`).status).toBe(1);
  expect(run(`lab replay download --no-shrink ${lastLineOf(colleague)}`).status).toBe(1);
});

test('the workload of a stored run can neither write a file nor start a program', async () => {
  const cwd = await folder();
  writeFileSync(
    join(cwd, 'workload.mjs'),
    `const [fs, processes] = ['fs', 'child_process'].map(process.getBuiltinModule);
    for (const attempt of [() => fs.writeFileSync('marker', ''), () => processes.execSync('touch marker')])
      try { attempt(); } catch {}
    let count = 0;
    const next = () => ({ f: 'write', key: 'a', value: String(count++) });
    export const workload = { name: 'mine', start: () => ({ next, check: () => [{ message: 'it has run' }] }) };`,
  );
  const own = shell(
    `lab test ${brief('--workload', 'workload.mjs').join(' ')} --cluster process; rm marker`,
    cwd,
  );
  expect(own.status).toBe(0);
  const { status, stdout } = shell(`${replayIn(own)} --no-shrink`, cwd);
  expect({ status, stdout }).toEqual({ status: 1, stdout: expect.stringContaining('it has run') });
  expect(existsSync(join(cwd, 'marker'))).toBe(false);
});
