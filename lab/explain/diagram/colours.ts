import type { Markup } from '../../support/escape.ts';
import { paletteCss } from './palette.ts';
import type { MessageCategory } from './moment.ts';

/**
 * Consecutive terms are 137.5° (the golden angle) apart on the colour wheel, so that they look clearly
 * different. Red hues are skipped, because red marks a violation.
 */
const firstHue = 205;
const goldenAngle = 137.508;
const reds = 40;

/** Returns the hue of a term in degrees. */
export function termHue(term: number): number {
  const turn = (firstHue + (term - 1) * goldenAngle) % 360;
  return Math.round(reds / 2 + (turn * (360 - reds)) / 360);
}

export const termColour = (term: number): string => `hsl(${termHue(term)} 62% var(--node-lightness))`;

const topicColours: Readonly<Record<MessageCategory, string>> = {
  election: 'vote',
  entries: 'write',
  answer: 'ok',
  refusal: 'failed',
  heartbeat: 'soft',
  snapshot: 'cas',
};

/** The style sheet of all diagrams. It uses the CSS variables from `palette.ts`. */
export const diagramCss = [
  '.diagram{font:12px ui-sans-serif,system-ui,"DejaVu Sans",sans-serif;fill:var(--text)}',
  '.diagram .soft{fill:var(--soft)}',
  '.diagram .link{stroke:var(--line);stroke-width:1.5}',
  '.diagram .link.cut{stroke:var(--failed);stroke-width:2;stroke-dasharray:3 6}',
  '.diagram .body{fill:var(--background);stroke:var(--term,var(--soft));stroke-width:3}',
  '.diagram .leader .body{fill:var(--term)}',
  '.diagram .leader .name{fill:var(--leader-text)}',
  '.diagram .candidate .body{stroke-dasharray:6 5}',
  '.diagram .pre-candidate .body{stroke-dasharray:2 4}',
  '.diagram .timer{fill:none;stroke:var(--soft);stroke-width:3}',
  '.diagram .ballot{fill:none;stroke:var(--vote);stroke-width:1.2}',
  '.diagram .ballot.given{fill:var(--vote)}',
  '.diagram .leader .ballot{stroke:var(--leader-text)}',
  '.diagram .leader .ballot.given{fill:var(--leader-text)}',
  '.diagram .down .body{stroke:var(--soft);stroke-width:1.5;stroke-dasharray:2 4;fill:none}',
  '.diagram .down text,.diagram .paused text{fill:var(--soft)}',
  '.diagram .paused .body,.diagram .starting .body{opacity:.45}',
  '.diagram .name{font-size:17px;font-weight:650}',
  '.diagram text{text-anchor:middle}',
  '.diagram .lane{stroke:var(--term,var(--line));stroke-width:3}',
  '.diagram .lane.leader{stroke-width:11}',
  '.diagram .lane.candidate{stroke-dasharray:4 4}',
  '.diagram .lane.pre-candidate{stroke-dasharray:1 4}',
  '.diagram .lane.down{stroke:var(--line);stroke-width:1.5;stroke-dasharray:1 5}',
  '.diagram .lane.paused{opacity:.35}',
  // A second set of node names, at the right edge of the space-time diagram. It is shown only if the
  // left edge is scrolled out of view.
  '.diagram .end-label{display:none}',
  '.diagram .caption{text-anchor:start;font-size:11px;paint-order:stroke;stroke:var(--background);stroke-width:3}',
  '.diagram .badge{font-size:11px;font-weight:700;fill:var(--on-bar)}',
  '.diagram .lost{stroke-dasharray:2 3}',
  '.diagram .now{stroke:var(--text);stroke-width:1}',
  '.diagram .mark{fill:var(--mark)}',
  ...Object.entries(topicColours).map(
    ([topic, colour]) => `.diagram .${topic}{fill:var(--${colour});stroke:var(--${colour})}`,
  ),
].join('\n');

/** Turns an inline SVG into a standalone file by adding the namespace and the styles. */
export function standalone(svg: Markup): string {
  return `${svg.text.replace('<svg', '<svg xmlns="http://www.w3.org/2000/svg"').replace('>', `><style>${paletteCss}\n${diagramCss}</style>`)}\n`;
}
