/** The panel that runs one conformance test case against a single node with simulated peers. */
import { html, nothing } from 'lit-html';
import { unsafeHTML } from 'lit-html/directives/unsafe-html.js';
import { mutants } from '../../../support/mutants.ts';
import { labelledMessages } from '../../../results/report/labelled-messages.ts';
import { caseSteps } from '../../../conformance/report/case-steps.ts';
import { casesWithoutCrashPoints } from '../../../conformance/cases/all-cases.ts';
import { renderTranscript } from '../../../conformance/report/transcript-lines.ts';

export function rulePanel({ testResult, translate, runTest }) {
  const change = ({ currentTarget: { elements } }) => runTest(elements.testCase.value, elements.mutant.value);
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

function resultSection({ outcome, expected, seen, transcript }, translate) {
  const last = caseSteps(transcript).at(-1);
  return html`<p role="status" class=${{ passed: 'pass', failed: 'fail' }[outcome] ?? ''}>
      <b>${translate(outcome)}</b>
      ${outcome === 'failed' ? html`<span lang="en">${seen}; expected ${expected}</span>` : nothing}
    </p>
    ${last === undefined ? nothing : html`<div lang="en">${unsafeHTML(labelledMessages(last.messages).text)}</div>`}
    <pre lang="en">${renderTranscript(transcript).join('\n')}</pre>`;
}
