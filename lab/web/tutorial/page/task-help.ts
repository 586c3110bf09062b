/** What helps a student who is stuck, or who could lose work: hints, solutions, and a download after each lab. */
import { html, nothing, type TemplateResult } from 'lit-html';
import type { App } from './app.ts';
import { download } from './files.ts';

type Optional = TemplateResult | typeof nothing;

/** Opens the section of a step or a part, and its next hint. */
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
  if (app.stepOf(section.id) === undefined || solutions.length === 0) return nothing;
  const [latest] = work.versions;
  const own = latest?.reason === 'start' && latest.source !== work.source ? latest : undefined;
  return html`<p class="actions">
    <button id="start-here" title=${texts.startHint} @click=${() => app.startFrom(section.id)}>
      ${section.kind === 'part' ? texts.startFromPart : texts.startFromStep}
    </button>
    ${own === undefined ? nothing : html`<button id="back-to-own" @click=${() => app.restore(own)}>${texts.backToOwn}</button>`}
  </p>`;
}

export function solutionView({ texts, section, solutions }: App): Optional {
  const solution = solutions.find(({ id }) => id === section.id);
  if (solution === undefined) return nothing;
  const lines = solution.patch
    .split('\n')
    .slice(3, -1)
    .map((line) => {
      const style = { '+': 'added', '-': 'removed' }[line.charAt(0)] ?? '';
      return html`<span class=${style}
        ><span class="sign">${line.startsWith('@@') ? '…' : line.charAt(0)}</span
        >${line.startsWith('@@') ? '' : line.slice(1)}</span
      >`;
    });
  return html`<details id="solution">
    <summary>${texts.solution}</summary>
    <pre>${lines}</pre>
  </details>`;
}

/** Safari deletes the storage of a site after a week without a visit. */
export function downloadOffer(app: App, lab: number): Optional {
  const { texts, passed, work, content } = app;
  if (!passed.some((step) => step.lab === lab && step.endsLab)) return nothing;
  return html`<p class="hint download-offer">
    ${texts.keepCopy(lab)} <button @click=${() => download(work, content)}>${texts.download}</button>
  </p>`;
}
