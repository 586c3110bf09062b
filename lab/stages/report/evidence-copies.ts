/** Copies the files that the report of `verify` refers to, because later stages and calls overwrite them. */
import { readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, normalize } from 'node:path';
import { markup } from '../../support/escape.ts';
import { replayCommand } from '../../support/lab-command.ts';
import { replaceFile } from '../../support/replace-file.ts';
import type { EndedStage } from '../run-stages.ts';
import { signedCopy } from '../../results/run-store/signed-record.ts';
import { findingsIn, screenOf } from '../findings.ts';

interface Copy {
  readonly stage: EndedStage;
  readonly original: string;
  /** Relative to the folder of the report. */
  readonly path: string;
  readonly text: string;
}

export class EvidenceCopies {
  readonly #copies: Copy[] = [];
  #folders = 0;

  /** Reads a stage's pages, the files that they link to, and its reproducers. Call it before the next stage starts. */
  add(stage: EndedStage): void {
    const { name, report } = stage;
    const screens = [screenOf(stage), ...findingsIn(stage).map((finding) => finding.screen)];
    const files = [report, ...screens.flatMap((each) => [each?.report, replayedFile(each?.replay)])];
    for (const file of new Set(files.filter((each) => each !== undefined))) {
      this.#folders += 1;
      const folder = `${this.#folders}-${name.replaceAll(/[^\w.]+/g, '-')}`;
      const text = this.#read(stage, file, join(folder, basename(file)));
      for (const link of file.endsWith('.html') ? linksIn(text) : [])
        this.#read(stage, join(dirname(file), link), join(folder, link));
    }
  }

  #read(stage: EndedStage, original: string, path: string): string {
    if (statSync(original, { throwIfNoEntry: false })?.isFile() !== true) return '';
    const text = readFileSync(original, 'utf8');
    this.#copies.push({ stage, original, path, text });
    return text;
  }

  /** Returns the path of a file's copy: as it was after the given stage, or else after the last one that named it. */
  pathOf(file: string | undefined, stage?: EndedStage): string | undefined {
    return this.#copies.findLast((copy) => copy.original === file && copy.stage === (stage ?? copy.stage))
      ?.path;
  }

  /** Makes the replay commands in a page name the copies of their reproducers. */
  withCopiedReplays(page: string, folder: string): string {
    const command = (file: string): string => markup`${replayCommand(file)}`.text;
    return this.#copies
      .filter(({ path }) => path.endsWith('.json'))
      .reduceRight(
        (text, { original, path }) => text.replaceAll(command(original), () => command(join(folder, path))),
        page,
      );
  }

  async writeTo(folder: string): Promise<void> {
    for (const { original, path, text } of this.#copies)
      await replaceFile(
        join(folder, path),
        path.endsWith('.html') ? this.withCopiedReplays(text, folder) : signedCopy(text, original, folder),
      );
  }
}

/** Returns the reproducer that a command replays. */
function replayedFile(command = ''): string | undefined {
  const [, plain, quoted] = / replay (?:([^\s']+\.json)|'(.+?\.json)')(?: |$)/.exec(command) ?? [];
  return plain ?? quoted?.replaceAll("'\\''", "'");
}

/** Returns the files in and below its folder that one of the lab's pages links to. */
function linksIn(page: string): Set<string> {
  const links = [...page.matchAll(/<a href="([^"#:]+)"/g)].map(([, link = '']) => normalize(link));
  return new Set(links.filter((link) => /^\w/.test(link)));
}
