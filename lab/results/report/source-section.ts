/** Renders the source lines that led to a failure in `report.html`. */
import { escaped } from '../../support/escape.ts';
import { excerptLines, logTimeOf, type SourceStep, type SourceStory } from '../story/source-story.ts';

export function sourceSection(source: SourceStory | undefined): string[] {
  if (source === undefined || (source.steps.length === 0 && source.stalls === '')) return [];
  return [
    '<section class="column source" id="source">',
    ...source.steps.flatMap(stepHtml),
    `<p class="small">${escaped(source.stalls)}</p>`,
    '</section>',
  ];
}

function stepHtml(step: SourceStep): string[] {
  const { atNs, node, kind, sentence, printed } = step;
  const code = excerptLines(step).map((line) =>
    line.startsWith('>') ? `<mark>${escaped(line)}</mark>` : escaped(line),
  );
  const prints = printed.map((line) => escaped(`${node} printed: ${line}`));
  return [
    `<p><span class="soft">${logTimeOf(atNs)}</span> ${escaped(sentence)}</p>`,
    `<pre class="code ${kind === 'stall' ? 'undecided' : 'fail'}" tabindex="0">${code.join('\n')}</pre>`,
    ...(prints.length === 0 ? [] : [`<pre class="printed" tabindex="0">${prints.join('\n')}</pre>`]),
  ];
}
