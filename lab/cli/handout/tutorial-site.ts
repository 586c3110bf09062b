/** The tutorial's page with the starters of `raft-lab new`, which a student can download from it. */
import { mkdir, mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { entriesUnder } from '../../support/entries-under.ts';
import type { Site } from '../../teach/web/tutorial/build-site.ts';
import type { BundledFile } from '../../teach/web/tutorial/content.ts';
import type { Neighbours } from '../../teach/web/tutorial/chapters.ts';
import { LabError, messageOf } from '../../support/lab-error.ts';
import { labRoot } from '../../support/lab-root.ts';
import { writeStarter } from './starter.ts';

/** Written by `tools/build.mjs`. The package has neither the page's sources nor a bundler. */
export const packagedSite = join(labRoot, 'dist/teach/web/tutorial/site');

/** As `raft-lab playground` serves them. */
const served: Neighbours = { docs: '../*.md', playground: '../' };

export async function tutorialSite(neighbours = served, { hasSolutions = true } = {}): Promise<Site> {
  const { buildSite } = await import('../../teach/web/tutorial/build-site.ts');
  return buildSite(neighbours, starterFiles, hasSolutions);
}

/** Returns the site of the installed package, or builds it in a checkout. */
export async function loadTutorialSite(): Promise<Site> {
  if (!import.meta.url.endsWith('.ts'))
    return new Map((await filesIn(packagedSite)).map(({ path, text }) => [path, text]));
  try {
    return await tutorialSite();
  } catch (cause) {
    const advice = `To install its dependencies, run make playground in ${labRoot}.`;
    throw new LabError('environment', `cannot build the tutorial's page: ${messageOf(cause)}\n${advice}`, {
      cause,
    });
  }
}

export async function writeSite(site: Site, folder: string): Promise<void> {
  await rm(folder, { recursive: true, force: true });
  for (const [path, text] of site) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text);
  }
}

async function starterFiles(language: string): Promise<BundledFile[]> {
  const folder = await mkdtemp(join(tmpdir(), 'raft-lab-starter-'));
  try {
    await writeStarter(language, folder, {});
    return await filesIn(folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function filesIn(folder: string): Promise<BundledFile[]> {
  const paths = (await entriesUnder(folder))
    .filter((entry) => entry.isFile())
    .map((entry) => relative(folder, join(entry.parentPath, entry.name)));
  return Promise.all(
    paths.sort().map(async (path) => {
      const file = join(folder, path);
      return { path, text: await readFile(file, 'utf8'), mode: (await stat(file)).mode };
    }),
  );
}
