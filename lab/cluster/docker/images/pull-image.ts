import type Docker from 'dockerode';
import { engineStatus } from '../engine.ts';
import { followImage } from './image-stream.ts';
import { LabError, messageOf } from '../../../support/lab-error.ts';

/** Shows the user a line while images are prepared. */
export type ShowLine = (line: string) => void;

const patience = {
  /**
   * A registry that has not answered by now counts as unreachable. A machine without one must not wait long.
   */
  firstSignMs: 15_000,
  standstillMs: 60_000,
};

/**
 * Pulls an image. Rejects with the engine's reason, or when the registry is silent for too long. A slow line
 * is waited for.
 */
export async function pullImage(engine: Docker, image: string, limits = patience): Promise<void> {
  const abort = new AbortController();
  const giveUp = (limitMs: number): void =>
    abort.abort(new Error(`the registry was silent for ${limitMs / 1000} s`));
  let timer = setTimeout(giveUp, limits.firstSignMs, limits.firstSignMs);
  const signOfLife = (): void => {
    clearTimeout(timer);
    timer = setTimeout(giveUp, limits.standstillMs, limits.standstillMs);
  };
  try {
    const stream = await engine.pull(image, { abortSignal: abort.signal });
    await followImage(engine, stream, { onEvent: signOfLife, signal: abort.signal });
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

/** Pulls the image unless the engine holds it. Rejects with `LabError('image')`. */
export async function requireImage(engine: Docker, image: string, progress?: ShowLine): Promise<void> {
  try {
    if (await hasImage(engine, image)) return;
    progress?.(`pulling ${image}`);
    await pullImage(engine, image);
  } catch (error) {
    throw new LabError(
      'image',
      `The image ${image} is not in the engine and cannot be pulled (${messageOf(error)}). Build it first: docker build -t ${image} .`,
      { cause: error },
    );
  }
}
