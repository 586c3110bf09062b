/** Links the report of a test case to its step of the tutorial. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { TestResult } from '../conformance/runner/test-result.ts';
import type { ViewerLink } from '../results/report/viewer.ts';
import { labRoot } from '../support/lab-root.ts';
import { readSteps } from './steps.ts';
import { teachingStep } from './teaching-step.ts';

/** The links lead to the pages that come with the lab, in a checkout and in the package. */
export async function stepLinks(): Promise<(result: TestResult) => ViewerLink | undefined> {
  const steps = await readSteps();
  return (result) => {
    const rule = result.outcome === 'failed' && result.isCrash !== true ? result.rule : undefined;
    const step = teachingStep(steps, { name: result.testCase.name, rule });
    if (step === undefined) return undefined;
    const [page = '', anchor = ''] = step.link.split('#');
    // A browser shows Markdown as plain text, which has no anchors. The text fragment finds the heading there.
    const heading = encodeURIComponent(`# Step ${step.id}:`);
    const href = `${pathToFileURL(join(labRoot, page)).href}#${anchor}:~:text=${heading}`;
    return { text: `Step ${step.id}: ${step.title}`, href };
  };
}
