/**
 * Renders the narration of the current scenario step. After the last step, it adds an exercise and links to
 * further material.
 */
import { html, nothing } from 'lit-html';
import { labs, type PlaygroundScenario } from '../scenario.ts';
import { scenarios } from '../scenarios/scenarios.ts';
import type { Rendered, ViewContext } from './view-context.ts';

export function narrator(context: ViewContext): Rendered {
  const { player, language, translate, handlers } = context;
  const { scenario, steps, stepAt, isOver, isPlaying } = player;
  if (scenario === null) return html`<section class="narrator panel"><p>${translate('intro')}</p></section>`;
  return html`<section class="narrator panel" aria-label=${scenario.title[language]}>
    <p class="sentence row" role="status" lang=${language}>${steps[stepAt]?.sentence[language]}</p>
    <div class="steps row buttons">
      ${steps.map(
        ({ atNs }, at) =>
          html`<button
            aria-label=${`${translate('step')} ${at + 1}`}
            aria-current=${at === stepAt ? 'step' : 'false'}
            @click=${() => handlers.seek(atNs)}
          >
            ${at + 1}
          </button>`,
      )}
      ${isOver ? nothing : html`<button class="continue" @click=${handlers.advance}>${translate(isPlaying ? 'skip' : 'continue')}</button>`}
    </div>
    ${isOver ? next(scenario, context) : nothing}
  </section>`;
}

/** The URL pattern of the documentation pages. `build-page.ts` defines it. */
declare const DOCS_URL: string;
const pageOf = (path: string): string => DOCS_URL.replace('*', path);

function next(
  { name, exercise, solution, section, lab }: PlaygroundScenario,
  { language, translate, handlers }: ViewContext,
): Rendered {
  const following = scenarios[scenarios.findIndex((other) => other.name === name) + 1];
  const page = pageOf(`${language === 'zh' ? 'zh/' : ''}learn/${labs[lab]}`);
  return html`<div class="next">
    <details lang=${language}>
      <summary>${exercise[language]}</summary>
      <p>${solution[language]}</p>
    </details>
    <p>
      ${translate('over')}
      ${
        following === undefined
          ? nothing
          : html`<button class="continue" @click=${() => handlers.scenario(following.name)}>
              ${translate('nextScenario')}: ${following.title[language]}
            </button>`
      }
      <a href=${page}>${translate('lab')} ${lab}</a> <cite lang="en">${section}</cite>
    </p>
  </div>`;
}
