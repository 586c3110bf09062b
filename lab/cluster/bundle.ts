import { randomUUID } from 'node:crypto';
import { mkdir, readdir, rename, rm, stat } from 'node:fs/promises';
import { dirname, join } from 'node:path';

/**
 * Makes one file of each program and of all that it imports: Node loads such a file in half the time, and an image needs
 * nothing else. The files are made anew if a source is newer.
 * @param programs by the path of the file that is made in `folder`, without its extension `.cjs`
 * @param sources the package of the programs: a folder that lies beside `package-lock.json`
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

/** When a source, or the list of its packages, was last changed. */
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
  // The compiler takes its time to load.
  const { build } = await import('esbuild');
  // Another process may do the same, or start a program meanwhile: each is replaced whole, and never missing.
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
