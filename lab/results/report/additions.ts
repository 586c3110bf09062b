/** Shows the lines that would let the lab test more of a store. They follow a heading and an empty line. */
import { listed } from '../../check/format.ts';
import { markup, nothing, type Markup } from '../../support/escape.ts';
import type { Row } from './failure-screen.ts';

export function additionsRow(additions: readonly string[] = []): Row {
  const fields = additions.flatMap((line) => /^\w+(?=:)/.exec(line) ?? []);
  return [
    'to test more',
    fields.length === 0 ? '' : `add ${listed(fields)} to the adapter, as the report shows`,
  ];
}

export function additionsHtml([heading, , ...lines]: readonly string[] = []): Markup {
  return heading === undefined
    ? nothing
    : markup`<p>${heading}</p><pre tabindex="0">${lines.join('\n')}</pre>`;
}
