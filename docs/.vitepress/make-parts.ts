/**
 * Collects the site's pages, and builds its generated content: the playground, the tutorial's page, example failure
 * reports for well-known bugs, and the list of these reports.
 */
import { cp, mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { tutorialSite, writeSite } from '../../lab/cli/handout/tutorial-site.ts';
import { findPyodide, pyodideFiles } from '../../lab/teach/web/runtime/pyodide-files.ts';
import { mutantNamed } from '../../lab/support/mutants.ts';
import { demoPage, playgroundPage } from '../../lab/teach/web/playground/build-page.ts';
import { pagesFolder, root, siteFiles } from './paths.ts';
import { sampleReport } from './sample-report.ts';
import { hasSolutions } from './solutions.ts';

/** Mutants whose `source` names a real project that had the same bug. */
const knownBugs = ['stale-reads', 'never-truncates', 'forgets-term', 'votes-twice'];

/**
 * The output folder, which the site's configuration reads. Its subfolder `files` is copied into the site
 * unchanged.
 */
const folder = dirname(pagesFolder);

async function write(name: string, text: string): Promise<void> {
  const file = join(folder, name);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, text);
}

/** Writes the report of a mutant's failed run, and returns a Markdown list item that links to it. */
async function writeReport(name: string): Promise<string> {
  const mutant = mutantNamed(name);
  const { html, headline, correctBehaviour } = await sampleReport(name);
  await write(`files/docs/reports/${name}.html`, html);
  const link = `[A node that ${mutant.does}](../reports/${name}.html){target="_self"}`;
  return [`- ${link} (${mutant.source})`, headline, correctBehaviour ?? []].flat().join('\\\n  ');
}

async function writeTutorial(target: string): Promise<void> {
  const pyodide = findPyodide();
  if (pyodide === undefined) throw new Error('Pyodide is not installed. Run make install.');
  const neighbours = { docs: '../*.html', playground: '../playground/index.html' };
  await writeSite(await tutorialSite(neighbours, { hasSolutions }), target);
  for (const file of pyodideFiles) await cp(join(pyodide, file), join(target, 'pyodide', file));
}

await rm(folder, { recursive: true, force: true });
for (const path of siteFiles)
  if (/\.(?:md|png|svg|webp)$/.test(path)) await cp(join(root, path), join(pagesFolder, path));
await writeTutorial(join(folder, 'files/docs/tutorial'));
await write('files/docs/playground/index.html', await playgroundPage('../*.html'));
await write('files/docs/playground/demo.html', await demoPage());
const items: string[] = [];
for (const name of knownBugs) items.push(await writeReport(name));
await write('pages/reports.txt', `${items.join('\n')}\n`);
