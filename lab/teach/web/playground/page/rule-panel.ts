/** The panel that runs one conformance test case against a single node with simulated peers. */
import { html, nothing } from 'lit-html';
import { unsafeHTML } from 'lit-html/directives/unsafe-html.js';
import { mutants } from '../../../../support/mutants.ts';
import { caseDiagram } from '../../../../conformance/report/case-diagram.ts';
import { casesWithoutCrashPoints } from '../../../../conformance/cases/all-cases.ts';
import { mergedLines, renderTranscript } from '../../../../conformance/report/transcript-lines.ts';
import { isDeviation, type CaseResult } from '../../../../conformance/fixture/case-result.ts';
import { find } from '../../../../support/page/elements.ts';
import type { Translate } from './texts.ts';
import type { EventOn, Rendered, ViewContext } from './view-context.ts';

export function rulePanel({ testResult, translate, handlers }: ViewContext): Rendered {
  const change = ({ currentTarget: form }: EventOn<HTMLFormElement>): void => {
    const choice = (name: string): string => find(`[name=${name}]`, HTMLSelectElement, form).value;
    handlers.runTest(choice('testCase'), choice('mutant'));
  };
  return html`<details class="rules test-case">
    <summary>${translate('runTest')}</summary>
    <p class="soft">${translate('runTestHint')}</p>
    <form lang="en" @change=${change}>
      <select name="testCase" aria-label=${translate('testCase')}>
        <option value=""></option>
        ${casesWithoutCrashPoints.map(({ name, source, says }) => html`<option value=${name}>${source}: ${says}</option>`)}
      </select>
      <select name="mutant" aria-label=${translate('node')}>
        <option value="">${translate('correctNode')}</option>
        ${mutants.map(({ name, does }) => html`<option value=${name}>${does}</option>`)}
      </select>
    </form>
    ${testResult === undefined ? nothing : resultSection(testResult, translate)}
  </details>`;
}

function resultSection(result: CaseResult, translate: Translate): Rendered {
  const { outcome, advice } = result;
  const [cited] = result.evidence;
  const label = advice === undefined ? outcome : 'advice';
  return html`<p role="status" class=${label === 'passed' ? 'pass' : label === 'failed' ? 'fail' : ''}>
      <b>${translate(label)}</b>
      ${isDeviation(result) ? html`<span lang="en">${result.seen}; expected ${result.expected}</span>` : nothing}
    </p>
    <div lang="en">${unsafeHTML(caseDiagram(mergedLines(cited)).text)}</div>
    <pre lang="en">${renderTranscript(cited).join('\n')}</pre>`;
}
