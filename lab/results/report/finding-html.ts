/** The parts that the pages with a section for each finding share. */
import type { SourceLocation } from '../../formats/source-location.ts';
import { joined, markup, nothing, stacked, type Markup } from '../../support/escape.ts';
import { describeLocation, excerptLines } from '../story/source-story.ts';
import type { Row } from './failure-screen.ts';

export const findingCss = [
  'h2{font-size:1.1rem;margin:0}',
  'section{border:1px solid var(--line);border-left:4px solid var(--failed);border-radius:6px;padding:1rem;margin:1rem 0;overflow-x:auto}',
  'section.harmless{border-left-color:var(--undecided)}',
  'dl{display:grid;grid-template-columns:max-content 1fr;gap:.2rem 1rem}dt{color:var(--soft)}dd{margin:0}',
  'pre{font-size:12px;overflow-x:auto}pre.code{border:1px solid var(--line);border-radius:6px;padding:.5rem}',
  'mark{background:var(--failed-soft);color:inherit;font-weight:700}',
].join('\n');

export function definitions(rows: readonly Row[]): Markup {
  const shown = rows.filter(([, text]) => text !== '');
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
