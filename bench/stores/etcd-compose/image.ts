/** Builds an image of etcd from this machine's files, without a registry. */
import { hash } from 'node:crypto';
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../../lab/support/lab-error.ts';
import { run } from '../../support/session.ts';

const base = 'raft-lab/bench-base';
const dockerfile = join(import.meta.dirname, 'Dockerfile');

/** Returns the image's name. */
export function etcdImage(etcd: string): string {
  const inputs = Buffer.concat([readFileSync(etcd), readFileSync(dockerfile)]);
  const image = `raft-lab/bench-etcd:${hash('sha256', inputs).slice(0, 12)}`;
  if (hasImage(image)) return image;
  // The base image supplies a shell and the C library.
  const importBase = 'set -o pipefail; docker/offline/base-root.sh "$0" | docker import - "$1"';
  run('bash', ['-c', importBase, process.execPath, base]);
  const context = mkdtempSync(join(tmpdir(), 'raft-lab-etcd-image-'));
  try {
    copyFileSync(etcd, join(context, 'etcd'));
    run('docker', ['build', '--build-arg', `BASE=${base}`, '--tag', image, '--file', dockerfile, context]);
  } finally {
    rmSync(context, { recursive: true, force: true });
  }
  return image;
}

function hasImage(image: string): boolean {
  try {
    return run('docker', ['images', '--quiet', image]) !== '';
  } catch (error) {
    const remedy = 'Install and start Docker, and give your account access to it.';
    throw new Error(`No container engine responds. ${remedy}\n${messageOf(error).trim()}`, { cause: error });
  }
}
