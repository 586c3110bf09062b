/** Renders `findings.html`: what all stages have found, worst first. */
import { relative } from 'node:path';
import { severityLabels } from '../check/rules/impacts.ts';
import { eventsOn, type Row } from '../results/report/failure-screen.ts';
import { htmlPage } from '../results/report/html-page.ts';
import { definitions, findingCss, locationHtml } from '../results/report/finding-html.ts';
import { joined, markup, nothing, stacked, type Markup } from '../support/escape.ts';
import { describeRelated } from './findings.ts';
import { countOf, type Finding } from './result.ts';

/** @param folder the folder of the page, to which its links are relative */
export function findingsPage(node: string, findings: readonly Finding[], folder: string): string {
  return htmlPage({
    title: `Findings in ${node}`,
    heading: { headline: `${countOf(findings.length, 'finding')} in ${node}` },
    css: findingCss,
    body: [
      markup`<main>`,
      markup`<p class="soft">The worst comes first. One bug can show in several ways, so test again after each fix.</p>`,
      ...findings.map((finding, at) => section(finding, at + 1, folder)),
      markup`</main>`,
    ],
  });
}

function section(finding: Finding, number: number, folder: string): Markup {
  const { stage = '', name, severity, location, screen, related = [] } = finding;
  const report = finding.screen.report;
  const rows: Row[] = [
    ...(screen.exception ?? []),
    ...(screen.facts ?? []),
    ...related.map((other): Row => [
      'also',
      `${describeRelated(other)} (${other.screen.replay ?? other.name})`,
    ]),
  ];
  return stacked([
    markup`<section class="${severity}"><span class="soft">Finding ${number} · ${severityLabels[severity]} · ${stage}, ${name}</span>`,
    markup`<h2>${screen.headline}</h2>`,
    finding.isCounterexample === true ? markup`<p>${joined(eventsOn(screen), markup`<br>`)}</p>` : nothing,
    locationHtml(location),
    definitions(rows),
    markup`<p>Replay: <code>${finding.screen.replay ?? ''}</code></p>`,
    report === undefined
      ? nothing
      : markup`<p><a href="${relative(folder, report)}#${name}">The events that led to it</a></p>`,
    markup`</section>`,
  ]);
}
