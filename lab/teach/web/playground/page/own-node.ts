/** The parts of the page that only a student's node has: what its messages say, its problems, its fields and its prints. */
import { html, nothing } from 'lit-html';
import { excerptLines, logTimeOf } from '../../../../explain/story/source-story.ts';
import { firstIndex } from '../../../../support/first-index.ts';
import type { RemoteExperiment } from '../guest/remote-experiment.ts';
import { fieldList } from './field-list.ts';
import type { Player } from './player.ts';
import type { Translate } from './texts.ts';
import type { Rendered, ViewContext } from './view-context.ts';

const lookBackNs = 1e9;
const sentencesMax = 2;
const problemsMax = 2;
const printsMax = 200;

/** Says which messages were sent or received last. That would only flicker during playback. */
export function messageNarrator(
  experiment: RemoteExperiment,
  { player, isBusy, translate }: ViewContext,
): Rendered {
  const hasStopped = experiment.hasStopped && player.atNs === player.endNs;
  const sentences = player.isPlaying || isBusy || hasStopped ? [] : latestMessages(player, translate);
  return html`<section class="narrator panel own" role="status">
    ${sentences.length > 0 ? sentences : html`<p>${translate(isBusy ? 'working' : hasStopped ? 'correctIt' : 'ownIntro')}</p>`}
  </section>`;
}

function latestMessages({ experiment, atNs }: Player, translate: Translate): Rendered[] {
  const { transmissions } = experiment.moments.between(atNs - lookBackNs, atNs);
  const events = [
    ...transmissions.flatMap((message) =>
      message.delivery === 'under way' || message.endNs === undefined
        ? []
        : { ...message, verb: message.delivery, timeNs: message.endNs },
    ),
    ...transmissions.map((message) => ({ ...message, verb: 'sent' as const, timeNs: message.sentNs })),
  ].filter(({ timeNs }) => timeNs <= atNs);
  const lastNs = events.reduce((latest, { timeNs }) => Math.max(latest, timeNs), 0);
  // A message that is sent into a cut link is lost at once.
  const latest = events.filter(
    ({ timeNs, verb, endNs }) => timeNs === lastNs && (verb !== 'sent' || endNs !== lastNs),
  );
  const broadcasts = Map.groupBy(latest, ({ verb, from, says }) => `${verb} ${from} ${says}`);
  return [...broadcasts.values()].slice(0, sentencesMax).map((copies) => {
    if (copies[0] === undefined) return nothing;
    const { verb, from, says } = copies[0];
    const who = translate(verb, { from, to: copies.map(({ to }) => to).join(', ') });
    return html`<p>
      <span class="soft">${logTimeOf(lastNs)}</span> <b>${who}</b> <span lang="en">${says}</span>
    </p>`;
  });
}

/** The same problem on several nodes is shown once. */
export function problems(
  experiment: RemoteExperiment,
  { player: { atNs }, translate, handlers }: ViewContext,
): Rendered[] {
  const past = experiment.problems.filter((problem) => problem.atNs <= atNs);
  const alike = Map.groupBy(past, ({ kind, message, location }) => `${kind} ${location?.line ?? message}`);
  return [...alike.values()].slice(-problemsMax).map((same) => {
    if (same[0] === undefined) return nothing;
    const { kind, message, location } = same[0];
    const nodes = [...new Set(same.map(({ node }) => node))].toSorted().join(', ');
    return html`<div class="alert problem fail" role="alert">
      <b>${translate(kind, { nodes })}</b>
      <p>${kind === 'stuck' ? translate('stuckHint') : html`<span lang="en">${message}</span>`}</p>
      ${
        location === undefined
          ? nothing
          : html`<pre>${excerptLines(location, 1).join('\n')}</pre>
              <button @click=${() => handlers.close(location.line)}>
                ${location.file}:${location.line}
              </button>`
      }
    </div>`;
  });
}

export function chosenFields({ player, chosen, translate }: ViewContext): Rendered {
  const node = player.moment.nodes.find(({ id }) => id === chosen);
  if (node === undefined || node.state === 'down') return nothing;
  return html`<section class="panel">
    <h2>${translate('fieldsOf', { node: node.id })}</h2>
    ${fieldList(node)}
  </section>`;
}

/** Shows the latest prints of the selected node, or of all nodes. */
export function prints(
  experiment: RemoteExperiment,
  { player: { atNs }, chosen, translate }: ViewContext,
): Rendered {
  const lines: string[] = [];
  const end = firstIndex(experiment.prints, (print) => print.atNs > atNs);
  for (let at = end - 1; at >= 0 && lines.length < printsMax; at -= 1) {
    const print = experiment.prints[at];
    if (print !== undefined && (chosen === null || print.node === chosen))
      lines.unshift(`${logTimeOf(print.atNs)} ${print.node}  ${print.text}`);
  }
  return html`<section class="panel prints-panel">
    <h2>${chosen === null ? translate('prints') : translate('printsOf', { node: chosen })}</h2>
    ${
      lines.length === 0
        ? html`<p class="soft hint">${translate('noPrints')}</p>`
        : html`<div class="prints" tabindex="0"><pre>${lines.join('\n')}</pre></div>`
    }
  </section>`;
}
