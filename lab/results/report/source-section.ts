/** Renders the source lines that led to a failure in `report.html`. */
import { joined, markup, type Markup } from '../../support/escape.ts';
import { excerptLines, logTimeOf, type SourceStep, type SourceStory } from '../story/source-story.ts';

export function sourceSection(source: SourceStory | undefined): Markup[] {
  if (source === undefined || (source.steps.length === 0 && source.stalls === '')) return [];
  return [
    markup`<section class="column source" id="source">`,
    ...source.steps.flatMap(stepHtml),
    markup`<p class="small">${source.stalls}</p>`,
    markup`</section>`,
  ];
}

function stepHtml(step: SourceStep): Markup[] {
  const { atNs, node, kind, sentence, printed } = step;
  const prints = printed.map((line) => `${node} printed: ${line}`);
  return [
    markup`<p><span class="soft">${logTimeOf(atNs)}</span> ${sentence}</p>`,
    markup`<pre class="code ${kind === 'stall' ? 'undecided' : 'fail'}" tabindex="0">${excerptHtml(step)}</pre>`,
    ...(prints.length === 0 ? [] : [markup`<pre class="printed" tabindex="0">${prints.join('\n')}</pre>`]),
  ];
}

export function excerptHtml(step: Pick<SourceStep, 'line' | 'excerpt'>): Markup {
  return joined(
    excerptLines(step).map((line) => (line.startsWith('>') ? markup`<mark>${line}</mark>` : line)),
    '\n',
  );
}
