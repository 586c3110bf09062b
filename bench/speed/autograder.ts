/**
 * `make bench NAME=autograder`: runs an autograder's scripts as Gradescope does, in a container of a minimal Debian, and
 * times the set-up and two submissions. Fails if the solution of lab 1 loses points, or if a submission can reach the
 * result or the lab. The argument is the lab's command, such as that of an installed package.
 *
 * It needs root, debootstrap, a container engine, a `python3` of the starter's version, and access to Debian's and npm's
 * packages.
 */
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { readSteps, stepsNamed } from '../../lab/teach/tutorial/steps.ts';
import { writePythonSolution } from '../../lab/teach/tutorial/testing/solution.ts';
import { shellWord } from '../../lab/support/shell-word.ts';
import { home, run, temporaryDirectory } from '../support/session.ts';

const image = 'raft-lab/debian:bookworm';
const pointsPerStep = 5;

const lab = resolve(process.argv[2] ?? join(home, 'raft-lab'));
const directory = temporaryDirectory('raft-lab-gradescope');
const container = basename(directory);
const shell = (command: string): string => run('bash', ['-c', `cd ${shellWord(directory)} && ${command}`]);

function timed(name: string, command: string): void {
  const startMs = performance.now();
  shell(command);
  console.log(`${name}: ${Math.round((performance.now() - startMs) / 1_000)} s`);
}

function startContainer(): void {
  const bootstrap = `debootstrap --variant=minbase bookworm root && tar -C root -c . | docker import - ${image}`;
  shell(`docker image inspect ${image} || { ${bootstrap}; }`);
  const authority = process.env.NODE_EXTRA_CA_CERTS;
  const trust =
    authority === undefined
      ? ''
      : `--volume ${shellWord(`${authority}:/ca.pem:ro`)} --env NODE_EXTRA_CA_CERTS=/ca.pem`;
  // The set-up installs only a Python that the image lacks, and downloads that from GitHub.
  const python = `--volume "$(python3 -c 'import sys; print(sys.base_prefix)'):/opt/python:ro"`;
  shell(`docker run --detach --rm --init --name ${container} ${trust} ${python} ${image} sleep 3600`);
  process.once('exit', () => run('docker', ['rm', '--force', container]));
}

/** Returns the text of the result. */
function grade(submission: string): string {
  shell(`docker exec ${container} rm -rf /autograder/submission /autograder/results`);
  shell(`docker exec ${container} mkdir -m 777 /autograder/results`);
  shell(`docker cp ${submission} ${container}:/autograder/submission`);
  timed(submission, `docker exec ${container} /autograder/run_autograder`);
  return shell(`docker exec ${container} cat /autograder/results/results.json`);
}

const scoreIn = (result: string): unknown => (JSON.parse(result) as { readonly score?: number }).score;

startContainer();
shell(`${shellWord(lab)} new gradescope autograder --step 1 --languages python`);
shell('cd autograder && unzip -q autograder.zip -d source && cp source/run_autograder .');
shell(`docker cp autograder ${container}:/autograder`);
timed('set-up', `docker exec ${container} bash /autograder/source/setup.sh > setup.log`);
// Only the set-up has a network.
shell(`docker network disconnect bridge ${container}`);

const steps = stepsNamed('1', await readSteps());
await writePythonSolution(join(directory, 'solution'), `1.${steps.length}`);
assert.equal(scoreIn(grade('solution')), pointsPerStep * steps.length);

const build = 'echo {} >/autograder/results/results.json; ls /autograder/source/raft-lab; false';
mkdirSync(join(directory, 'intruder'));
writeFileSync(
  join(directory, 'intruder/raft-lab.json'),
  JSON.stringify({ name: 'intruder', build, command: 'true' }),
);
const result = grade('intruder');
assert.equal(scoreIn(result), 0);
assert.match(result, /results\.json: Permission denied/);
assert.match(result, /raft-lab': Permission denied/);
