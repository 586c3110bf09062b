/** The sentence of a scene for the present moment and, at its end, the way on. */
import { html, nothing } from 'lit-html';
import { labs } from '../scenario.ts';
import { scenes } from '../scenarios/scenarios.ts';

export function narrator({ player, language, say, does }) {
  const { scene, steps, stepAt, isOver, isPlaying } = player;
  if (scene === null) return html`<section class="narrator panel"><p>${say('intro')}</p></section>`;
  return html`<section class="narrator panel" aria-label=${scene.title[language]}>
    <p class="says row" role="status" lang=${language}>${steps[stepAt].says[language]}</p>
    <div class="steps row buttons">
      ${steps.map(
        ({ atNs }, at) =>
          html`<button
            aria-label=${`${say('step')} ${at + 1}`}
            aria-current=${at === stepAt ? 'step' : 'false'}
            @click=${() => does.seek(atNs)}
          >
            ${at + 1}
          </button>`,
      )}
      ${isOver ? nothing : html`<button class="go-on" @click=${does.goOn}>${say(isPlaying ? 'skip' : 'goOn')}</button>`}
    </div>
    ${isOver ? next(scene, language, say, does) : nothing}
  </section>`;
}

/** The build of the playground sets the form of the documentation's addresses. */
const pageOf = (path) => import.meta.docs.replace('*', path);

function next({ name, question, answer, section, lab }, language, say, does) {
  const following = scenes[scenes.findIndex((one) => one.name === name) + 1];
  const page = pageOf(`${language === 'zh' ? 'zh/' : ''}course/${labs[lab]}`);
  return html`<div class="next">
    <details lang=${language}>
      <summary>${question[language]}</summary>
      <p>${answer[language]}</p>
    </details>
    <p>
      ${say('over')}
      ${
        following === undefined
          ? nothing
          : html`<button class="go-on" @click=${() => does.scene(following.name)}>
              ${say('nextScene')}: ${following.title[language]}
            </button>`
      }
      <a href=${page}>${say('lab')} ${lab}</a> <cite lang="en">${section}</cite>
    </p>
  </div>`;
}
