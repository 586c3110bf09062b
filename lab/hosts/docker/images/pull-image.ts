import type Docker from 'dockerode';
import { whyNoCredentials } from '../docker-settings.ts';
import { engineStatus } from '../engine.ts';
import { getAuthConfig, ImageName } from '../testcontainers.ts';
import { followImage } from './image-stream.ts';
import { LabError, messageOf } from '../../../support/lab-error.ts';

/** Shows a progress message to the user while images are prepared. */
export type ShowLine = (line: string) => void;

/** The name under which `docker login` stores the credentials for Docker Hub. */
const dockerHub = 'https://index.docker.io/v1/';

const defaultTimeouts = {
  /**
   * A registry that has not responded within this time counts as unreachable. The limit is short, so that
   * offline machines do not wait long.
   */
  firstResponseMs: 15_000,
  stallMs: 60_000,
};

/**
 * Pulls an image. Rejects if the container engine reports an error or the download stalls. A download that is
 * slow but making progress is not aborted.
 *
 * The credentials and the mirror (TESTCONTAINERS_HUB_IMAGE_NAME_PREFIX) are those that Testcontainers would use.
 * Its own `pull` has no timeout, and ignores errors during the download.
 */
export async function pullImage(
  engine: Docker,
  image: string,
  limits = defaultTimeouts,
  platform?: string,
): Promise<void> {
  const source = ImageName.fromString(image);
  // A broken credential helper must not prevent the pull of a public image.
  const authconfig = await getAuthConfig(source.registry ?? dockerHub).catch(() => undefined);
  const abort = new AbortController();
  const giveUp = (limitMs: number): void =>
    abort.abort(new Error(`the registry sent nothing for ${limitMs / 1000} s`));
  let timer = setTimeout(giveUp, limits.firstResponseMs, limits.firstResponseMs);
  const onProgress = (): void => {
    clearTimeout(timer);
    timer = setTimeout(giveUp, limits.stallMs, limits.stallMs);
  };
  try {
    const stream = await engine.pull(source.string, {
      authconfig,
      abortSignal: abort.signal,
      ...(platform !== undefined && { platform }),
    });
    await followImage(engine, stream, { onEvent: onProgress, signal: abort.signal });
    // A mirror's image has another name.
    if (!(await hasImage(engine, image))) await engine.getImage(source.string).tag({ repo: image });
  } catch (error) {
    throw abort.signal.aborted ? abort.signal.reason : error;
  } finally {
    clearTimeout(timer);
  }
}

export async function hasImage(engine: Docker, image: string): Promise<boolean> {
  try {
    await engine.getImage(image).inspect();
    return true;
  } catch (error) {
    if (engineStatus(error) === 404) return false;
    throw error;
  }
}

/** Pulls the image unless the container engine already has it. Rejects with `LabError('image')`. */
export async function requireImage(
  engine: Docker,
  image: string,
  progress?: ShowLine,
  platform?: string,
): Promise<void> {
  try {
    if (await hasImage(engine, image)) return;
    progress?.(`pulling ${image}`);
    await pullImage(engine, image, defaultTimeouts, platform);
  } catch (error) {
    const login =
      whyNoCredentials === undefined ? 'run docker login' : `repair your credentials: ${whyNoCredentials}`;
    throw new LabError(
      'image',
      `The image ${image} does not exist locally and cannot be pulled (${messageOf(error)}). If it is private, ${login}. If it is yours, build it first: docker build -t ${image} .`,
      { cause: error },
    );
  }
}
