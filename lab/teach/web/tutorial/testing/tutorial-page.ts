/** Drives the tutorial's page in a browser, for its tests, its benchmark and its picture. */
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { BrowserContext, Page } from 'playwright-core';
import type { ProgrammingLanguage } from '../../runtime/languages.ts';
import { edited, writeSolution } from '../../../tutorial/testing/solution.ts';

export const laptop = { width: 1_366, height: 768 };

/** Selects the result once it shows its failure, which may be before the check has ended. */
export const explained = '[data-status=stopped], [data-status=done]';

export interface Shown {
  /** The step to work on. Undefined if all have passed, and empty if the file cannot run. */
  readonly step: string | undefined;
  readonly verdict: string | undefined;
  readonly check: string | undefined;
  readonly headline: string | undefined;

  readonly line: number | undefined;
}

/** Returns the student's file, solved up to and including a step. */
export async function solutionOf(language: ProgrammingLanguage, step: string): Promise<string> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'raft-lab-solution-'));
  return (await writeSolution(language, folder.path, step)).source;
}

export const inTick = (source: string, code: string): string =>
  edited(source, 'tick(): void {', `tick(): void {\n${code}\n`);

export class TutorialPage {
  readonly page: Page;

  constructor(page: Page) {
    this.page = page;
  }

  /** Resolves when the first check has ended. */
  static async open(context: BrowserContext, url: string): Promise<TutorialPage> {
    const tab = new TutorialPage(await context.newPage());
    await tab.page.goto(url);
    await tab.result();
    return tab;
  }

  async choose(language: ProgrammingLanguage): Promise<Shown> {
    await this.page.selectOption('#language', language);
    return this.result();
  }

  async startFrom(step: string): Promise<void> {
    await this.page.selectOption('#sections', step);
    await this.page.locator('#chapter-text h2', { hasText: step }).waitFor();
    await this.page.click('#start-here');
  }

  /** Replaces the editor's text, as if it had been pasted. */
  async paste(source: string): Promise<void> {
    await this.page.focus('.cm-content');
    await this.page.keyboard.press('ControlOrMeta+a');
    await this.page.evaluate(`{
      const clipboardData = new DataTransfer();
      clipboardData.setData('text/plain', ${JSON.stringify(source)});
      document.activeElement.dispatchEvent(new ClipboardEvent('paste', { clipboardData, bubbles: true }));
    }`);
  }

  /** Pastes the text, and checks it without waiting for the pause in typing. */
  async check(source: string): Promise<Shown> {
    await this.paste(source);
    await this.page.keyboard.press('ControlOrMeta+s');
    return this.result();
  }

  /** Copies the editor's text. */
  async source(): Promise<string> {
    await this.page.focus('.cm-content');
    await this.page.keyboard.press('ControlOrMeta+a');
    return this.page.evaluate(`{
      const clipboardData = new DataTransfer();
      document.activeElement.dispatchEvent(new ClipboardEvent('copy', { clipboardData, bubbles: true }));
      clipboardData.getData('text/plain');
    }`);
  }

  /** Waits for the end of the check. */
  async result(): Promise<Shown> {
    await this.page.waitForSelector('#result[data-status=done]', { state: 'attached' });
    return this.page.evaluate(`{
      const { step, verdict, check } = document.querySelector('#failure')?.dataset ?? {};
      const headline = document.querySelector('#failure .headline')?.textContent;
      const [line] = document.querySelector('#line')?.textContent.match(/\\d+/) ?? [];
      ({ step, verdict, check, headline, line: line && Number(line) });
    }`);
  }
}
