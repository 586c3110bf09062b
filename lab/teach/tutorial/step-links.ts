/**
 * Links the report of a test case to its step of the tutorial. Browsers download a Markdown file, or show it without
 * its anchors. So the step's text is saved as a page next to the report, and also works wherever the report is copied.
 */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isUnmetCase, type CaseResult } from '../../conformance/fixture/case-result.ts';
import { htmlPage } from '../../results/report/html-page.ts';
import type { ViewerLink } from '../../results/report/viewer.ts';
import { markup } from '../../support/escape.ts';
import { labRoot } from '../../support/lab-root.ts';
import { replaceFile } from '../../support/replace-file.ts';
import { readSteps, type TutorialStep } from './steps.ts';
import { teachingStep } from './teaching-step.ts';

const css = 'pre{overflow-wrap:anywhere;font-size:14px;white-space:pre-wrap}';

const titleOf = ({ id, title }: TutorialStep): string => `Step ${id}: ${title}`;
const fileOf = ({ id }: TutorialStep): string => `step-${id}.html`;

/** Saves the steps of the test cases that did not hold in the report's folder, and returns the links to them. */
export async function stepLinks(
  folder: string,
  results: readonly CaseResult[],
): Promise<(result: CaseResult) => ViewerLink | undefined> {
  const unmet = results.filter(isUnmetCase);
  const steps = unmet.length === 0 ? [] : await readSteps();
  const stepOf = ({ name, provenRule: rule }: CaseResult): TutorialStep | undefined =>
    teachingStep(steps, { name, rule });
  for (const step of new Set(unmet.map(stepOf)))
    if (step !== undefined) await replaceFile(join(folder, fileOf(step)), await stepPage(step));
  return (result) => {
    const step = stepOf(result);
    return step && { text: titleOf(step), href: fileOf(step) };
  };
}

async function stepPage(step: TutorialStep): Promise<string> {
  const path = join(labRoot, step.link.replace(/#.*/, ''));
  const heading = `${titleOf(step)}\n`;
  const sections = (await readFile(path, 'utf8')).split(/^## /m);
  const text = sections.find((section) => section.startsWith(heading))?.slice(heading.length) ?? '';
  return htmlPage({
    title: titleOf(step),
    toolbar: 'Tutorial',
    heading: { headline: titleOf(step), below: [markup`<p class="soft">From <code>${path}</code></p>`] },
    css,
    body: [markup`<main><pre>${text.replaceAll(/<\/?(?:details|summary)>/g, '').trim()}</pre></main>`],
  });
}
