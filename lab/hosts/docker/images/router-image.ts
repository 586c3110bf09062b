/** The image of the router, the network holders and the disk helper. It contains only a shell and a few tools. */
import { hash } from 'node:crypto';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type Docker from 'dockerode';
import { LabError, messageOf } from '../../../support/lab-error.ts';
import { importRoot } from './base-image.ts';
import { buildImage } from './build-image.ts';
import pinnedImages from './pinned-images.json' with { type: 'json' };
import { hasImage, pullImage } from './pull-image.ts';

/** Only ends a hang. It must exceed a build without a cache. */
const buildTimeoutMs = 180_000;
const dockerfile = `FROM ${pinnedImages.alpine}\nRUN apk add --no-cache iproute2-minimal nftables\n`;

/** Prints a tar archive with this machine's tools and their shared libraries. */
const rootScript = `
set -eu
umask 022
PATH=$PATH:/usr/sbin:/sbin
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
for name in sh cat ip nft nsenter sleep; do
  program=$(command -v $name) || { echo "$name is not installed" >&2; exit 1; }
  install -D "$program" "$root/bin/$name"
  for library in $(ldd "$program" | grep -o '/[^ ]*'); do install -D "$library" "$root$library"; done
done
mkdir -p "$root/etc"
printf 'icmp 1\\ntcp 6\\nudp 17\\n' >"$root/etc/protocols"
chmod 0755 "$root"
tar --create --numeric-owner --owner=0 --group=0 --directory "$root" .`;

const tag = `raft-lab/router:${hash('sha256', dockerfile + rootScript).slice(0, 12)}`;

/** A failed attempt can take minutes, so a process makes only one. */
const attempts = new WeakMap<Docker, Promise<void>>();

/** Builds the image if necessary, and returns its name. Rejects with `LabError('environment')`. */
export async function prepareRouterImage(engine: Docker): Promise<string> {
  if (await hasImage(engine, tag)) return tag;
  const attempt = attempts.get(engine) ?? build(engine);
  attempts.set(engine, attempt);
  await attempt;
  attempts.delete(engine);
  return tag;
}

async function build(engine: Docker): Promise<void> {
  const problems: (string | undefined)[] = [];
  for (const attempt of [fromThisMachine, fromAlpine]) {
    try {
      await attempt(engine);
      return;
    } catch (error) {
      problems.push(messageOf(error).trim().split('\n').at(-1));
    }
  }
  throw new LabError(
    'environment',
    `Transparent links need an image with ip and nft. It can be built neither from this machine's tools (${problems[0]}) nor from ${pinnedImages.alpine} (${problems[1]}). Install the packages iproute2 and nftables, or connect to the internet.`,
  );
}

async function fromThisMachine(engine: Docker): Promise<void> {
  const { Arch: architecture } = await engine.version();
  if (process.platform !== 'linux' || architecture !== process.arch.replace('x64', 'amd64'))
    throw new Error(`they are not for linux/${architecture}`);
  await importRoot(engine, tag, '/bin/sh', '-c', rootScript);
}

async function fromAlpine(engine: Docker): Promise<void> {
  if (!(await hasImage(engine, pinnedImages.alpine))) await pullImage(engine, pinnedImages.alpine);
  const context = await mkdtemp(join(tmpdir(), 'raft-lab-router-'));
  try {
    await writeFile(join(context, 'Dockerfile'), dockerfile);
    const signal = AbortSignal.timeout(buildTimeoutMs);
    const withNetwork = { networkMode: 'default', signal };
    await buildImage(engine, { tag, context, dockerfile: 'Dockerfile', files: [] }, withNetwork);
  } finally {
    await rm(context, { recursive: true });
  }
}
