/** What helps a student who is stuck, or who could lose work: hints, solutions, and a download after each lab. */
import { html, nothing, type TemplateResult } from 'lit-html';
import { unsafeHTML } from 'lit-html/directives/unsafe-html.js';
import { joined, markup } from '../../../../support/escape.ts';
import { languages } from '../../runtime/languages.ts';
import { codeChanges } from '../code-changes.ts';
import { listing, snippet } from '../listing.ts';
import type { App } from './app.ts';
import { download } from './files.ts';

type Optional = TemplateResult | typeof nothing;

/** Opens the section of a step or a substep, and its next hint. */
export function revealHint(app: App, id: string): void {
  location.hash = id;
  app.read(id);
  const hints = [...document.querySelectorAll<HTMLDetailsElement>('#chapter-text .step-hint')];
  const hint = hints.find(({ open }) => !open) ?? hints.at(-1);
  if (hint === undefined) return;
  hint.open = true;
  hint.querySelector('summary')?.focus();
  hint.scrollIntoView({ block: 'center' });
}

export function startButtons(app: App): Optional {
  const { texts, section, work, solutions } = app;
  if (app.progress.stepOf(section.id) === undefined || solutions.length === 0) return nothing;
  const [latest] = work.versions;
  const own = latest?.reason === 'start' && latest.source !== work.source ? latest : undefined;
  return html`<p class="actions">
    <button id="start-here" title=${texts.startHint} @click=${() => app.startFrom(section.id)}>
      ${section.kind === 'substep' ? texts.startFromSubstep : texts.startFromStep}
    </button>
    ${own === undefined ? nothing : html`<button id="back-to-own" @click=${() => app.restore(own)}>${texts.backToOwn}</button>`}
  </p>`;
}

export function solutionView({ texts, section, solutions, work, locale }: App): Optional {
  const at = solutions.findIndex(({ id }) => id === section.id);
  if (at < 0) return nothing;
  const changes = codeChanges(work.given[at] ?? '', work.given[at + 1] ?? '');
  const pieces = changes.map(({ isInClass, before, after }) => {
    if (after === '') return markup`<p>${texts.remove}</p>${listing(before.trimEnd(), () => 'removed')}`;
    const kept = before.split('\n');
    const code = listing(after.trimEnd(), (line) => (kept.includes(line) ? '' : 'added'));
    return snippet(before === '' ? texts.add(isInClass) : texts.replace, code, locale);
  });
  return html`<details id="solution">
    <summary>${texts.solution(languages[work.language].name)}</summary>
    ${unsafeHTML(joined(pieces).text)}
  </details>`;
}

/** Handles a click on a snippet's button. The code is also selected, because only a secure origin has a clipboard. */
export async function copySnippet({ target }: MouseEvent): Promise<void> {
  const code = (target as Element).closest('button.copy')?.closest('figure')?.querySelector('pre');
  if (code === null || code === undefined) return;
  getSelection()?.selectAllChildren(code);
  if (isSecureContext) await navigator.clipboard.writeText(code.textContent);
}

/** Safari deletes the storage of a site after a week without a visit. */
export function downloadOffer(app: App, lab: number): Optional {
  const { texts, work, content } = app;
  const { passed } = app.progress;
  if (!passed.some((step) => step.lab === lab && step.endsLab)) return nothing;
  return html`<p class="hint download-offer">
    ${texts.keepCopy(lab)} <button @click=${() => download(work, content)}>${texts.download}</button>
  </p>`;
}
