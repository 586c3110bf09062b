/** One rule of Raft, asked of one node while the lab plays its peers. */
import { html, nothing } from 'lit-html';
import { unsafeHTML } from 'lit-html/directives/unsafe-html.js';
import { mutants } from '../../../support/mutants.ts';
import { renderSequenceDiagram } from '../../../conformance/report/sequence-diagram.ts';
import { questions } from '../../../conformance/cases/all-cases.ts';
import { renderConversation } from '../../../conformance/report/render-results.ts';

export function rulePanel({ answer, say, ask }) {
  const change = ({ currentTarget: { elements } }) => ask(elements.testCase.value, elements.mutant.value);
  return html`<details class="rules test-case">
    <summary>${say('ask')}</summary>
    <p class="soft">${say('askHint')}</p>
    <form lang="en" @change=${change}>
      <select name="testCase" aria-label=${say('question')}>
        <option value=""></option>
        ${questions.map(({ name, source, says }) => html`<option value=${name}>${source}: ${says}</option>`)}
      </select>
      <select name="mutant" aria-label=${say('node')}>
        <option value="">${say('rightNode')}</option>
        ${mutants.map(({ name, does }) => html`<option value=${name}>${does}</option>`)}
      </select>
    </form>
    ${answer === undefined ? nothing : answerSection(answer, say)}
  </details>`;
}

function answerSection({ outcome, expected, seen, conversation }, say) {
  return html`<p role="status" class=${{ kept: 'pass', broken: 'fail' }[outcome] ?? ''}>
      <b>${say(outcome)}</b>
      ${outcome === 'broken' ? html`<span lang="en">${seen}; expected ${expected}</span>` : nothing}
    </p>
    <div class="space-time" tabindex="0">${unsafeHTML(renderSequenceDiagram(conversation, outcome))}</div>
    <pre lang="en">${renderConversation(conversation).join('\n')}</pre>`;
}
