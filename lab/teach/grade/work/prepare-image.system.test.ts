import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { describeWithEngine } from '../../../hosts/docker/testing/test-engine.ts';
import { strictSettings } from '../../../os/sandbox/sandbox.ts';
import { workFolderWith } from '../submission/work-folder.ts';
import { isMachineFault, type JobOutcome } from './job-outcome.ts';
import { prepare } from './prepare.ts';

const containerCases = await describeWithEngine();

containerCases('a Dockerfile in grading', (echoImage) => {
  async function prepared(line: string, buildsHaveNetwork: boolean): Promise<JobOutcome> {
    await using top = await mkdtempDisposable(join(tmpdir(), 'raft-lab-prepare-'));
    const work = await workFolderWith(join(top.path, 'work'), { ...strictSettings, buildsHaveNetwork });
    const folders = { source: join(top.path, 'ada'), copy: join(work, 'ada'), outputs: top.path };
    await mkdir(folders.source);
    await writeFile(join(folders.source, 'Dockerfile'), `FROM ${echoImage}\nRUN ${line}\n`);
    const submission = { id: 'ada', digest: 'never-built', manifest: { dockerfile: 'Dockerfile' } };
    const task = {
      kind: 'prepare',
      log: 'build.log',
      submission,
      cluster: 'process',
      buildSeconds: 60,
    } as const;
    return await prepare(task, folders, new AbortController().signal);
  }

  test('gets no verdict if it wants a host that is no registry', async () => {
    const outcome = await prepared(`node -e "fetch('http://packages.invalid/')" 2>/dev/null`, false);
    expect(isMachineFault(outcome)).toBe(true);
    expect(JSON.stringify(outcome)).toMatch(/packages\.invalid.*--build-network/);
  });

  test("has the engine's network if the grader allows it", async () => {
    const outcome = await prepared('ls /sys/class/net; exit 3', true);
    expect(outcome).toMatchObject({
      verdict: 'fail',
      findings: [{ details: expect.arrayContaining(['eth0']) }],
    });
  });
});
