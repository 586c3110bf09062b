import { html, type TemplateResult } from 'lit-html';
import type { NodeMoment } from '../../../../explain/diagram/moment.ts';

/** Lists the fields of a student's node. A node that is not running has none. */
export function fieldList({ fields = {} }: NodeMoment): TemplateResult {
  return html`<ul class="fields mono" lang="en" tabindex="0">
    ${Object.entries(fields).map(([name, text]) => html`<li title=${text}><span class="soft">${name}</span> ${text}</li>`)}
  </ul>`;
}
