/** Builds the files of the tutorial's page. All its URLs are relative, so it works under any path of a static host. */
import { readFile } from 'node:fs/promises';
import { basename, join, posix } from 'node:path';
import { build } from 'esbuild';
import { diagramCss } from '../../../explain/diagram/colours.ts';
import { htmlPage } from '../../../results/report/html-page.ts';
import { scriptHash } from '../../../results/report/page-script.ts';
import { themeScriptHash } from '../../../results/report/shell-assets.ts';
import { viewerScript } from '../../../results/report/viewer-assets.ts';
import { browserBuild } from '../runtime/bundle.ts';
import type { ProgrammingLanguage } from '../runtime/languages.ts';
import { markup, trusted } from '../../../support/escape.ts';
import { labRoot } from '../../../support/lab-root.ts';
import { substepsOf } from '../../tutorial/substeps.ts';
import { readSteps } from '../../tutorial/steps.ts';
import type { TutorialContent, BundledStarter, BundledFile } from './content.ts';
import { docsUrl, readGuide, readChapters, type Neighbours } from './chapters.ts';
import { licencesOf } from './licences.ts';
import { readSolutions } from './read-solutions.ts';

/** The text of each file, by its path. Pyodide is not among them. */
export type Site = ReadonlyMap<string, string>;

const sources = join(labRoot, 'lab/teach/web/tutorial');
const read = (path: string): Promise<string> => readFile(join(labRoot, path), 'utf8');

export async function buildSite(
  neighbours: Neighbours,
  starterFiles: (language: ProgrammingLanguage) => Promise<BundledFile[]>,
  hasSolutions: boolean,
): Promise<Site> {
  const steps = await readSteps();
  const [page, workers, types, en, zh] = await Promise.all([
    bundle(['page/main.ts'], { inject: [] }),
    bundle(['worker/check-worker.ts', 'worker/playground-worker.ts']),
    bundle(['worker/type-worker.ts'], { inject: [] }),
    readChapters(steps, 'en', neighbours),
    readChapters(steps, 'zh', neighbours),
  ]);
  const scripts = new Map([...page.files, ...workers.files, ...types.files]);
  const script = (name: string): string => [...scripts.keys()].find((file) => file.startsWith(name)) ?? '';
  const stepInfos = steps.map((step) => {
    const { id, lab, endsLab, cases } = step;
    const crashPoints = cases.filter(({ crashPlan }) => crashPlan !== undefined).map(({ name }) => name);
    return {
      id,
      lab,
      endsLab,
      substeps: substepsOf(step).map((substep) => substep.id),
      cases: cases.map(({ name }) => name),
      crashPoints,
    };
  });
  const starter = async (language: ProgrammingLanguage): Promise<BundledStarter> => {
    const files = await starterFiles(language);
    const solutions = hasSolutions ? await readSolutions(language, stepInfos) : [];
    return { files, solutions, guide: await readGuide(language, files, neighbours) };
  };
  const help = (path: string): string => docsUrl(neighbours.docs, path) ?? '';
  const content: TutorialContent = {
    sections: { en: en.sections, zh: zh.sections },
    steps: stepInfos,
    starters: { typescript: await starter('typescript'), python: await starter('python') },
    pyodideVersion: await pyodideVersion(),
    urls: {
      checkWorker: script('check-worker'),
      playgroundWorker: script('playground-worker'),
      typeWorker: script('type-worker'),
      playground: neighbours.playground,
      help: { en: help('docs/learn/browser.md'), zh: help('docs/zh/learn/browser.md') },
    },
  };
  const pictures = [...en.pictures, ...zh.pictures].map(
    async (path) => [posix.relative('docs', path), await read(path)] as const,
  );
  const styles = await Promise.all(
    ['page', 'live-cluster', 'tasks'].map((name) => read(`lab/teach/web/tutorial/page/${name}.css`)),
  );
  return new Map([
    ['index.html', indexPage(content, script('main'), styles.join('\n'))],
    [
      'licences.txt',
      await licencesOf([...page.inputs, ...workers.inputs, ...types.inputs], content.pyodideVersion),
    ],
    ...scripts,
    ...(await Promise.all(pictures)),
  ]);
}

async function bundle(entries: readonly string[], options: { readonly inject?: string[] } = {}) {
  const { outputFiles, metafile } = await build({
    ...browserBuild,
    ...options,
    entryPoints: entries.map((entry) => join(sources, entry)),
    outdir: 'site',
    // With the hash, a cache cannot mix two releases.
    entryNames: '[name]-[hash]',
    splitting: true,
    metafile: true,
  });
  return {
    files: outputFiles.map(({ path, text }) => [basename(path), text] as const),
    inputs: Object.keys(metafile.inputs),
  };
}

async function pyodideVersion(): Promise<string> {
  const manifest = JSON.parse(await read('tools/browser/package.json')) as {
    readonly devDependencies: { readonly pyodide: string };
  };
  return manifest.devDependencies.pyodide;
}

function indexPage(content: TutorialContent, script: string, css: string): string {
  // The viewer's frame and the workers inherit this policy. The student's code needs `eval`, and Pyodide blobs.
  const allows = [
    `script-src 'self' blob: 'unsafe-eval' ${themeScriptHash()} ${scriptHash(viewerScript())}`,
    "worker-src 'self' blob:",
    "img-src 'self' data:",
    "connect-src 'self'",
    "frame-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
  ];
  return htmlPage({
    title: 'Tutorial',
    css: `${diagramCss}\n${css}`,
    allows,
    head: [markup`<link rel="icon" href="data:,">`, markup`<script type="module" src="${script}"></script>`],
    body: [
      markup`<p id="waiting">Loading. This page needs JavaScript and a web server: it does not work as a local file.</p>`,
      markup`<script type="application/json" id="content">${trusted(JSON.stringify(content).replaceAll('<', '\\u003c'))}</script>`,
    ],
  });
}
