/** Divides the pages of the tutorial into the sections that the page shows one at a time. */
import { readFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { languages, type ProgrammingLanguage } from '../runtime/languages.ts';
import { markup } from '../../../support/escape.ts';
import { labRoot } from '../../../support/lab-root.ts';
import { substepsOf } from '../../tutorial/substeps.ts';
import type { TutorialStep } from '../../tutorial/steps.ts';
import type { Section, BundledFile } from './content.ts';
import { listing } from './listing.ts';
import type { Locale } from './protocol.ts';
import { renderMarkdown } from './render-markdown.ts';

/** The URLs of the pages around this one, relative to it. */
export interface Neighbours {
  /** A page of the documentation. `*` stands for its path in `docs`, without the extension. */
  readonly docs: string;
  readonly playground: string;
}

const stepHeading = /^## (?:Step|步骤) (\d+\.\d+)/;
const substepHeading = /^### (?:Substep|小节) (\d+\.\d+[a-z])/;

/** Returns the sections, and the paths of the pictures that they show. */
export async function readChapters(
  steps: readonly TutorialStep[],
  locale: Locale,
  { docs, playground }: Neighbours,
): Promise<{ readonly sections: Section[]; readonly pictures: string[] }> {
  const folder = locale === 'en' ? 'docs/learn' : 'docs/zh/learn';
  const pages = [
    ...new Set(steps.map(({ link }) => posix.join(folder, posix.basename(link.replace(/#.*/, ''))))),
  ];
  const pictures: string[] = [];
  const urlOf = (path: string, anchor: string): string | undefined => {
    if (pages.includes(path)) {
      const step = /^(?:step|步骤|substep|小节)-(\d)(\d+[a-z]?)/.exec(anchor);
      return step === null ? `#lab-${pages.indexOf(path) + 1}` : `#${step[1]}.${step[2]}`;
    }
    if (path.startsWith('docs/pictures/')) pictures.push(path);
    return pictures.includes(path) ? posix.relative('docs', path) : docsUrl(docs, path, anchor);
  };
  const sections: Section[] = [];
  for (const [at, path] of pages.entries()) {
    const render = (text: string): string => renderMarkdown(text, { path, locale, urlOf, playground });
    const page = forBrowser(await readFile(join(labRoot, path), 'utf8'));
    for (const { text, ...section } of split(page, at + 1))
      sections.push({ ...section, html: render(text), outcome: render(outcomeIn(text)) });
  }
  const missing = [...steps, ...steps.flatMap(substepsOf)].find(
    (step) => !sections.some(({ id }) => id === step.id),
  );
  if (missing !== undefined) throw new Error(`${folder} has no heading for ${missing.id}`);
  return { sections, pictures };
}

/** Replaces each `<!-- terminal -->A<!-- browser B -->` by B. Every other reader of the Markdown sees only A. */
function forBrowser(page: string): string {
  return page.replaceAll(/<!-- terminal -->[^]*?<!-- browser\s+([^]*?)\s*-->/g, '$1');
}

export function docsUrl(docs: string, path: string, anchor = ''): string | undefined {
  const [, page] = /^docs\/(.*)\.md$/.exec(path) ?? [];
  return page && docs.replace('*', page).replace(/README\.html$/, 'index.html') + (anchor && `#${anchor}`);
}

/** Returns what follows a step's example of output, or else a substep's "You will see". */
function outcomeIn(text: string): string {
  const [, afterOutput] = text.split(/^```console lab\n[^]*?^```$/m);
  return afterOutput ?? /^\*\*(?:You will see|你会看到).*/m.exec(text)?.[0] ?? '';
}

/** Another heading belongs to the section before it, unless it follows the lab's last step. */
function split(page: string, lab: number): (Omit<Section, 'html' | 'outcome'> & { text: string })[] {
  const pieces = page.split(/^(?=###? )/m);
  const lastStep = pieces.findLastIndex((piece) => stepHeading.test(piece));
  const ending = pieces.slice(lastStep + 1).find((piece) => piece.startsWith('## '));
  const sections: ReturnType<typeof split> = [];
  for (const piece of pieces) {
    const [, title = '', text = ''] = /^#+ (.*)\n([^]*)$/.exec(piece) ?? [];
    const [step, substep] = [stepHeading.exec(piece)?.[1], substepHeading.exec(piece)?.[1]];
    const previous = sections.at(-1);
    if (previous === undefined) sections.push({ id: `lab-${lab}`, lab, kind: 'introduction', title, text });
    else if (step !== undefined) sections.push({ id: step, lab, kind: 'step', title, text });
    else if (substep !== undefined) sections.push({ id: substep, lab, kind: 'substep', title, text });
    else if (piece === ending) sections.push({ id: `lab-${lab}-end`, lab, kind: 'ending', title, text });
    else previous.text += piece;
  }
  return sections;
}

/** Renders a starter's README without its first part, which is about the terminal, and adds the files that it links to. */
export async function readGuide(
  language: ProgrammingLanguage,
  files: readonly BundledFile[],
  { docs, playground }: Neighbours,
): Promise<string> {
  const folder = `examples/starters/${language}`;
  const path = `${folder}/README.md`;
  const readme = await readFile(join(labRoot, path), 'utf8');
  const linked = new Set<BundledFile>();
  const urlOf = (target: string, anchor: string): string | undefined => {
    const file = files.find((each) => `${folder}/${each.path}` === target);
    if (file === undefined || file.path === languages[language].file) return docsUrl(docs, target, anchor);
    linked.add(file);
    return `#file:${file.path}`;
  };
  const html = renderMarkdown(readme.slice(readme.search(/^## /m)), {
    path,
    locale: 'en',
    urlOf,
    playground,
  });
  const sources = [...linked].map(
    (file) =>
      markup`<details id="file:${file.path}"><summary>${file.path}</summary>${listing(file.text)}</details>`,
  );
  return html + markup`${sources}`.text;
}
