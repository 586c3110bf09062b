/** The parts that the pages with a section for each finding share. */
import type { SourceLocation } from '../../formats/source-location.ts';
import { joined, markup, nothing, stacked, type Markup } from '../../support/escape.ts';
import { describeLocation, excerptLines } from '../../explain/story/source-story.ts';
import type { Row } from './failure-screen.ts';

export function definitions(rows: readonly Row[]): Markup {
  const shown = rows.filter(([, text]) => text !== '');
  if (shown.length === 0) return nothing;
  return markup`<dl>${shown.map(([label, text]) => markup`<dt>${label}</dt><dd>${text}</dd>`)}</dl>`;
}

export function locationHtml(location: SourceLocation | undefined): Markup {
  if (location === undefined) return nothing;
  return stacked([
    markup`<p>It shows at <b>${describeLocation(location)}</b>: ${location.action}. <span class="soft">The cause may be in code that ran earlier.</span></p>`,
    location.excerpt.length === 0
      ? nothing
      : markup`<pre class="code" tabindex="0">${excerptHtml(excerptLines(location))}</pre>`,
  ]);
}

/** @param lines the result of `excerptLines` */
export function excerptHtml(lines: readonly string[]): Markup {
  return joined(
    lines.map((line) => (line.startsWith('>') ? markup`<mark>${line}</mark>` : line)),
    '\n',
  );
}
