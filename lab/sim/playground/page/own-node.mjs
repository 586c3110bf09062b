/** The parts of the page that only a student's node has: what its messages say, its problems and its prints. */
import { html, nothing } from 'lit-html';
import { excerptLines, logTimeOf } from '../../../results/story/source-story.ts';
import { firstIndex } from '../../../support/first-index.ts';

const lookBackNs = 1e9;
const sentencesMax = 2;
const problemsMax = 2;
const printsMax = 200;

/** Says which messages were sent or received last. That would only flicker during playback. */
export function messageNarrator({ player, isBusy, translate }) {
  const hasStopped = player.experiment.hasStopped && player.atNs === player.endNs;
  const sentences = player.isPlaying || isBusy || hasStopped ? [] : latestMessages(player, translate);
  return html`<section class="narrator panel own" role="status">
    ${sentences.length > 0 ? sentences : html`<p>${translate(isBusy ? 'working' : hasStopped ? 'correctIt' : 'ownIntro')}</p>`}
  </section>`;
}

function latestMessages({ experiment, atNs }, translate) {
  const { transmissions } = experiment.moments.between(atNs - lookBackNs, atNs);
  const events = [
    ...transmissions
      .filter(({ delivery }) => delivery !== 'under way')
      .map((message) => ({ ...message, verb: message.delivery, timeNs: message.endNs })),
    ...transmissions.map((message) => ({ ...message, verb: 'sent', timeNs: message.sentNs })),
  ].filter(({ timeNs }) => timeNs <= atNs);
  const lastNs = events.reduce((latest, { timeNs }) => Math.max(latest, timeNs), 0);
  // A message that is sent into a cut link is lost at once.
  const latest = events.filter(
    ({ timeNs, verb, endNs }) => timeNs === lastNs && (verb !== 'sent' || endNs !== lastNs),
  );
  const broadcasts = Map.groupBy(latest, ({ verb, from, says }) => `${verb} ${from} ${says}`);
  return [...broadcasts.values()].slice(0, sentencesMax).map((copies) => {
    const [{ verb, from, says }] = copies;
    const who = translate(verb, { from, to: copies.map(({ to }) => to).join(', ') });
    return html`<p>
      <span class="soft">${logTimeOf(lastNs)}</span> <b>${who}</b> <span lang="en">${says}</span>
    </p>`;
  });
}

/** The same problem on several nodes is shown once. */
export function problems({ player: { experiment, atNs }, translate, close }) {
  const past = experiment.problems.filter((problem) => problem.atNs <= atNs);
  const alike = Map.groupBy(past, ({ kind, message, location }) => `${kind} ${location?.line ?? message}`);
  return [...alike.values()].slice(-problemsMax).map((same) => {
    const [{ kind, message, location }] = same;
    const nodes = [...new Set(same.map(({ node }) => node))].toSorted().join(', ');
    return html`<div class="alert problem fail" role="alert">
      <b>${translate(kind, { nodes })}</b>
      <p>${kind === 'stuck' ? translate('stuckHint') : html`<span lang="en">${message}</span>`}</p>
      ${
        location === undefined
          ? nothing
          : html`<pre>${excerptLines(location, 1).join('\n')}</pre>
              <button @click=${() => close(location.line)}>${location.file}:${location.line}</button>`
      }
    </div>`;
  });
}

/** Shows the latest prints of the selected node, or of all nodes. */
export function prints({ player: { experiment, atNs }, chosen, translate }) {
  const lines = [];
  const end = firstIndex(experiment.prints, (print) => print.atNs > atNs);
  for (let at = end - 1; at >= 0 && lines.length < printsMax; at -= 1) {
    const { node, atNs: printedNs, text } = experiment.prints[at];
    if (chosen === null || node === chosen) lines.unshift(`${logTimeOf(printedNs)} ${node}  ${text}`);
  }
  return html`<section class="panel prints-panel">
    <h2>${translate(chosen === null ? 'prints' : 'printsOf', { node: chosen })}</h2>
    ${
      lines.length === 0
        ? html`<p class="soft hint">${translate('noPrints')}</p>`
        : html`<div class="prints" tabindex="0"><pre>${lines.join('\n')}</pre></div>`
    }
  </section>`;
}
