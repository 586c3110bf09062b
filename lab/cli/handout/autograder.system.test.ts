/**
 * Runs an autograder's scripts as Gradescope does, in a container of a minimal Debian. It
 * needs root, debootstrap, a `python3` of the starter's version, and access to Debian's and npm's packages.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, jest, test } from '@jest/globals';
import { describeWithEngine } from '../../hosts/docker/testing/test-engine.ts';
import { isRoot } from '../../os/sandbox-user.ts';
import { LabError } from '../../support/lab-error.ts';
import { labRoot } from '../../support/lab-root.ts';
import { labVersion } from '../../support/lab-version.ts';
import { readSteps, stepsNamed } from '../../teach/tutorial/steps.ts';
import { writePythonSolution } from '../../teach/tutorial/testing/solution.ts';
import { sharedPacks } from '../testdata/packs.ts';
import { run, succeed } from '../testdata/user-shell.ts';
import { sampled } from '../../support/testing/sampled.ts';

jest.setTimeout(1_800_000);

interface Results {
  readonly score?: number;
}

const image = 'raft-lab/debian:bookworm';
const steps = stepsNamed('1', await readSteps());
const pointsPerStep = 5;

function requireDebootstrap(): Promise<void> {
  return isRoot() && run('command -v debootstrap', { cwd: '/' }).status === 0
    ? Promise.resolve()
    : Promise.reject(new LabError('environment', "The autograder's image needs root and debootstrap."));
}

(await describeWithEngine(requireDebootstrap))('the autograder for lab 1', () => {
  let cwd: string;
  let container: string;
  const shell = (command: string): string =>
    succeed(command, { cwd, env: { DOCKER_HOST: process.env.DOCKER_HOST } });

  beforeAll(() => {
    cwd = mkdtempSync(join(tmpdir(), 'raft-lab-gradescope-'));
    container = basename(cwd);
    const bootstrap = `debootstrap --variant=minbase bookworm root && tar -C root -c . | docker import - ${image}`;
    shell(`docker image inspect ${image} || { ${bootstrap}; }`);
    const authority = process.env.NODE_EXTRA_CA_CERTS;
    const trust =
      authority === undefined ? '' : `--volume '${authority}:/ca.pem:ro' --env NODE_EXTRA_CA_CERTS=/ca.pem`;
    // The set-up installs only a Python that the image lacks, and downloads that from GitHub.
    const python = `--volume "$(python3 -c 'import sys; print(sys.base_prefix)'):/opt/python:ro"`;
    shell(`docker run --detach --rm --init --name ${container} ${trust} ${python} ${image} sleep 3600`);
    shell(`docker network disconnect bridge ${container}`);
  });

  afterAll(() => {
    shell(`docker rm --force ${container}`);
    rmSync(cwd, { recursive: true, force: true });
  });

  function installedLab(): string {
    const tarball = join(sharedPacks(), `raft-lab-${labVersion()}.tgz`);
    shell(`npm install --prefix installed --ignore-scripts '${tarball}'`);
    return 'installed/node_modules/.bin/raft-lab';
  }

  function grade(folder: string): Results {
    shell(`docker exec ${container} rm -rf /autograder/submission /autograder/results`);
    shell(`docker exec ${container} mkdir -m 777 /autograder/results`);
    shell(`docker cp '${folder}' ${container}:/autograder/submission`);
    shell(`docker exec ${container} /autograder/run_autograder`);
    return JSON.parse(shell(`docker exec ${container} cat /autograder/results/results.json`)) as Results;
  }

  describe.each(
    sampled([
      ['checkout', () => join(labRoot, 'raft-lab')],
      ['package', installedLab],
    ]),
  )('from the %s', (name, lab) => {
    beforeAll(() => {
      shell(`'${lab()}' new gradescope ${name} --step 1 --languages python`);
      shell(`cd ${name} && unzip -q autograder.zip -d source && cp source/run_autograder .`);
      shell(`docker exec ${container} rm -rf /autograder && docker cp ${name} ${container}:/autograder`);
      // Only the set-up has a network.
      shell(`docker network connect bridge ${container}`);
      shell(`docker exec ${container} bash /autograder/source/setup.sh`);
      shell(`docker network disconnect bridge ${container}`);
    });

    test('gives the solution full points', async () => {
      const folder = join(cwd, name, 'solution');
      await writePythonSolution(folder, `1.${steps.length}`);
      const results = grade(folder);
      expect(results).toEqual({ ...results, score: pointsPerStep * steps.length });
    });

    test("keeps a submission's code from the result and from the reference node", () => {
      const folder = join(cwd, name, 'writer');
      mkdirSync(folder);
      const build = 'echo {} >/autograder/results/results.json; ls /autograder/source/raft-lab; false';
      writeFileSync(join(folder, 'raft-lab.json'), JSON.stringify({ name, build, command: 'true' }));
      const results = grade(folder);
      expect(results.score).toBe(0);
      expect(JSON.stringify(results)).toContain('results.json: Permission denied');
      expect(JSON.stringify(results)).toContain("raft-lab': Permission denied");
    });
  });
});
