/**
 * The image of the proxy between containers. In order of preference: the official Toxiproxy image, Toxiproxy built
 * with this machine's Go, and the lab's built-in proxy.
 */
import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { readFile, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type Docker from 'dockerode';
import { messageOf } from '../../../support/lab-error.ts';
import { bundle } from '../../bundle.ts';
import type { ProxyInfo } from '../../../cluster/cluster.ts';
import { requireWorkspace } from './base-image.ts';
import { buildImage } from './build-image.ts';
import { prepareCheckoutImage } from './lab-images.ts';
import pinnedImages from './pinned-images.json' with { type: 'json' };
import { hasImage, pullImage, type ShowLine } from './pull-image.ts';

const run = promisify(execFile);

const { toxiproxy: officialImage, builtToxiproxy: locallyBuiltImage } = pinnedImages;
/** The Toxiproxy version. Keep it equal to the version in `docker/offline/build-toxiproxy.sh`. */
const version = officialImage.slice(officialImage.lastIndexOf(':') + 1);
/** The folder in which `make toxiproxy` puts the Toxiproxy binary, relative to the checkout. */
const programFolder = '.cache/bin';
const program = `${programFolder}/toxiproxy-server`;
/** Only ends a hang. It must exceed downloading and compiling Toxiproxy without a cache. */
const goBuildTimeoutMs = 300_000;

/**
 * The file that records why Toxiproxy could be neither pulled nor built. An attempt can take minutes, so
 * later clusters read this file instead of trying again at once.
 */
const failureFile = '.cache/toxiproxy-unavailable';
/** A series of runs waits only once for a failing download, and a repaired network is soon tried again. */
const retryAfterMs = 15 * 60_000;

export type ProxyImage = ProxyInfo & { readonly image: string };

/** Where images come from. Each function rejects with the reason if it cannot provide its image. */
export interface ProxySources {
  has(image: string): Promise<boolean>;
  pull(image: string): Promise<void>;
  build(image: string): Promise<void>;
  /** Resolves with the image's name. */
  builtIn(): Promise<string>;
  /**
   * Returns the root of the lab's source checkout. If the lab runs from an installed package, throws a
   * `LabError('image')` with the message `whyNeeded`.
   */
  workspace(whyNeeded: string): string;
}

/** Pulls or builds the proxy's image if necessary. Rejects with `LabError('image')`. */
export function prepareProxyImage(engine: Docker, progress: ShowLine = () => undefined): Promise<ProxyImage> {
  return chooseProxyImage(proxySources(engine, progress), progress);
}

/** A fallback is no error, so `progress` gets only what happens next. The result or the error has the cause. */
export async function chooseProxyImage(sources: ProxySources, progress: ShowLine): Promise<ProxyImage> {
  const toxiproxy = (image: string): ProxyImage => ({ name: 'toxiproxy', version, image });
  const builtIn = async (reason: string): Promise<ProxyImage> => {
    progress('using the built-in network proxy instead of Toxiproxy; the report says why');
    return { name: 'built-in', image: await sources.builtIn(), reason };
  };
  for (const image of [officialImage, locallyBuiltImage])
    if (await sources.has(image)) return toxiproxy(image);
  const earlier = await recentFailure(sources);
  if (earlier !== undefined) return builtIn(earlier);

  const pullProblem = await problemOf(sources.pull(officialImage));
  if (pullProblem === undefined) return toxiproxy(officialImage);
  const notPulled = `${officialImage} cannot be pulled (${pullProblem})`;
  const workspace = sources.workspace(
    `${notPulled}, and a substitute image can be built only in a checkout of Raft Lab. Connect to an image registry, or use --cluster process.`,
  );
  progress('building the image of Toxiproxy on this machine instead (first run only)');
  const buildProblem = await problemOf(sources.build(locallyBuiltImage));
  if (buildProblem === undefined) return toxiproxy(locallyBuiltImage);
  const reason = `${notPulled} or built (${buildProblem})`;
  const proxy = await builtIn(reason);
  await writeFile(join(workspace, failureFile), reason);
  return proxy;
}

async function recentFailure(sources: ProxySources): Promise<string | undefined> {
  try {
    const workspace = sources.workspace('');
    const file = join(workspace, failureFile);
    const failedMs = (await stat(file)).mtimeMs;
    const built = join(workspace, program);
    const isBuiltSince = existsSync(built) && (await stat(built)).mtimeMs > failedMs;
    return isBuiltSince || Date.now() - failedMs > retryAfterMs ? undefined : await readFile(file, 'utf8');
  } catch {
    // There is no checkout, or no attempt has failed.
    return undefined;
  }
}

/**
 * Returns undefined if `attempt` succeeds. Otherwise returns the last line of its error, which is where Go
 * and the container engine state the cause.
 */
function problemOf(attempt: Promise<void>): Promise<string | undefined> {
  return attempt.then(
    () => undefined,
    (error: unknown) => messageOf(error).trim().split('\n').at(-1)?.trim(),
  );
}

export function proxySources(engine: Docker, progress: ShowLine): ProxySources {
  const checkout = (): string =>
    requireWorkspace('The image of the network proxy can be built only in a checkout of Raft Lab.');
  return {
    workspace: requireWorkspace,
    has: (image) => hasImage(engine, image),
    async pull(image) {
      progress(`pulling ${image}`);
      await pullImage(engine, image);
    },
    async build(tag) {
      if (process.platform !== 'linux') throw new Error('building it requires Linux');
      const context = checkout();
      if (!existsSync(join(context, program))) {
        const script = join(context, 'docker/offline/build-toxiproxy.sh');
        await run(script, [programFolder], { cwd: context, timeout: goBuildTimeoutMs });
      }
      await buildImage(engine, {
        tag,
        context,
        dockerfile: 'docker/offline/toxiproxy.Dockerfile',
        files: [program],
      });
    },
    async builtIn() {
      const workspace = checkout();
      const folder = '.cache/links-proxy';
      const sources = join(workspace, 'lab');
      await bundle({ main: join(sources, 'network/proxy/main.ts') }, sources, join(workspace, folder));
      const dockerfile = 'docker/offline/links.Dockerfile';
      const image = { repository: 'raft-lab/links', workspace, dockerfile, files: [`${folder}/main.cjs`] };
      return prepareCheckoutImage(engine, image, progress);
    },
  };
}
