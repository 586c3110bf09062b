/** Support for tests that need a container engine. Without one, they are skipped with a message. */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe } from '@jest/globals';
import type Docker from 'dockerode';
import { LabError } from '../../../support/lab-error.ts';
import { requireEngine } from '../engine.ts';
import { prepareCheckoutImage } from '../images/lab-images.ts';
import { prepareProxyImage } from '../images/proxy-image.ts';
import { importRoot, requireWorkspace } from '../images/base-image.ts';
import { hasImage } from '../images/pull-image.ts';

/**
 * If this environment variable is set to `required`, the container tests fail instead of being skipped when
 * the container engine or the Toxiproxy image is missing.
 */
const modeVariable = 'RAFT_LAB_ENGINE_TESTS';

/** Defines tests, given the image of the test node `testdata/echo-node.mjs`. */
export type ContainerCases = (echoImage: string) => void;

/**
 * Returns a `describe` function for container tests. Await this call at the top of the test file. It checks
 * for a container engine and prepares the images, which is slow only the first time.
 * @param prerequisite rejects with a `LabError` if something else is missing
 */
export async function describeWithEngine(
  prerequisite?: () => Promise<unknown>,
): Promise<(name: string, cases: ContainerCases) => void> {
  try {
    await prerequisite?.();
    const image = await prepareEchoImage(await requireEngine());
    return (name, cases) => describe(name, () => cases(image));
  } catch (error) {
    if (!(error instanceof LabError) || process.env[modeVariable] === 'required') throw error;
    process.stderr.write(`\nSKIPPED: container tests did not run. ${error.message}\n\n`);
    return (name, cases) => describe.skip(name, () => cases('none')); // No container engine is available.
  }
}

async function prepareEchoImage(engine: Docker): Promise<string> {
  const { name, reason } = await prepareProxyImage(engine);
  if (name !== 'toxiproxy') throw new LabError('image', `They need the real Toxiproxy, but ${reason}.`);
  return prepareCheckoutImage(engine, {
    repository: 'raft-lab/echo-node',
    workspace: requireWorkspace('container tests run in a checkout'),
    dockerfile: 'lab/hosts/docker/testdata/echo-node.Dockerfile',
    files: ['lab/hosts/testdata/echo-node.mjs'],
  });
}

/** Returns an image with Node, but without a shell, whose user is not root. */
export function prepareNoShellImage(engine: Docker): Promise<string> {
  return prepareCheckoutImage(engine, {
    repository: 'raft-lab/no-shell',
    workspace: requireWorkspace('container tests run in a checkout'),
    dockerfile: 'lab/hosts/docker/testdata/no-shell.Dockerfile',
    files: ['lab/hosts/docker/testdata/untidy-node.mjs'],
  });
}

/** Returns an image with this machine's Python. */
export async function preparePythonImage(engine: Docker): Promise<string> {
  const script = join(import.meta.dirname, '../testdata/python-root.py');
  const contents = Buffer.concat([execFileSync('python3', ['-VV']), readFileSync(script)]);
  const image = `raft-lab/test-python:${hash('sha256', contents).slice(0, 12)}`;
  if (!(await hasImage(engine, image))) await importRoot(engine, image, 'python3', script);
  return image;
}
