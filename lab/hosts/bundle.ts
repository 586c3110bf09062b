import { randomUUID } from 'node:crypto';
import { mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';

/**
 * Bundles each program and its imports into one file, unless the bundles are newer than all sources. Node
 * loads a bundle in half the time, and a container image needs no other source files.
 * @param programs maps each output path, relative to `folder` and without `.cjs`, to its entry point
 * @param sources the package's folder, which must be next to `package-lock.json`
 */
export async function bundle(
  programs: Readonly<Record<string, string>>,
  sources: string,
  folder: string,
): Promise<void> {
  const bundleTimes = Object.keys(programs).map((name) =>
    changedMs(join(folder, `${name}.cjs`)).catch(() => 0),
  );
  if ((await newestMs(sources)) > Math.min(...(await Promise.all(bundleTimes)))) await make(programs, folder);
}

/** Returns the latest modification time of the sources and of `package-lock.json`. */
async function newestMs(directory: string): Promise<number> {
  const names = await readdir(directory, { recursive: true });
  const sources = names.filter((name) => name.endsWith('.ts') && !/node_modules|dist/.test(name));
  const files = [
    join(dirname(directory), 'package-lock.json'),
    ...sources.map((name) => join(directory, name)),
  ];
  return Math.max(...(await Promise.all(files.map(changedMs))));
}

async function changedMs(file: string): Promise<number> {
  return (await stat(file)).mtimeMs;
}

async function make(programs: Readonly<Record<string, string>>, folder: string): Promise<void> {
  // esbuild is slow to load, so import it only when needed.
  const { build } = await import('esbuild');
  // Build in a temporary folder and then rename each file into place, so that a concurrent process never runs
  // a half-written bundle.
  const unfinished = `${folder}-${randomUUID()}`;
  await build({
    entryPoints: { ...programs },
    outdir: unfinished,
    outExtension: { '.js': '.cjs' },
    bundle: true,
    platform: 'node',
    format: 'cjs',
    conditions: ['raft-lab:source'],
    logLevel: 'silent',
  });
  for (const name of Object.keys(programs)) {
    const program = join(folder, `${name}.cjs`);
    await mkdir(dirname(program), { recursive: true });
    await rename(join(unfinished, `${name}.cjs`), program);
  }
  await rm(unfinished, { recursive: true });
}
