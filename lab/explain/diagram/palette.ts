/** The colours of all pages and canvases, in the light and the dark theme. */
const palette = {
  background: ['#ffffff', '#12161c'],
  surface: ['#f6f7f9', '#1a2028'],
  text: ['#1b2430', '#e6ebf2'],
  soft: ['#5d6b7c', '#94a3b5'],
  line: ['#dde2e8', '#2d3642'],
  grid: ['#e9edf1', '#222a34'],
  accent: ['#2457c5', '#8ab4ff'],
  pass: ['#137a4a', '#4cc38a'],
  failed: ['#c2263c', '#ff7a85'],
  undecided: ['#8f6200', '#e9b949'],
  error: ['#7a3fb8', '#c79bff'],
  'pass-soft': ['#e4f5ec', '#12301f'],
  'failed-soft': ['#fdeaec', '#3a171c'],
  'undecided-soft': ['#fdf3dc', '#33290f'],
  'error-soft': ['#f2e9fb', '#2a1c3c'],
  phase: ['#f0f2f5', '#1d242d'],
  'phase-other': ['#e6e9ee', '#252d38'],
  fault: ['#e9a23b', '#c98a2e'],
  'lag-veil': ['#8a3ffc2e', '#a974ff3a'],
  'leader-text': ['#ffffff', '#0d1117'],
  down: ['#3a424d22', '#00000099'],
  paused: ['#7a8699aa', '#5a6677aa'],
  candidate: ['#e0b000', '#e3bd3a'],
  vote: ['#a97c00', '#f0cf5e'],
  ok: ['#5b8bd0', '#4c7fc7'],
  fail: ['#b3a8ad', '#7c7479'],
  info: ['#6e0d2a', '#ffe0e5'],
  read: ['#4a86d8', '#4884d6'],
  write: ['#2f9e77', '#2c9470'],
  cas: ['#9270d6', '#8f70d8'],
  'on-bar': ['#ffffff', '#0d1117'],
  mark: ['#d4002a', '#ff5c77'],
  shade: ['#20304018', '#00000066'],
  'node-lightness': ['45%', '64%'],
} satisfies Record<string, readonly [light: string, dark: string]>;

export type ColourName = keyof typeof palette;
export const colourNames = Object.keys(palette) as readonly ColourName[];

export function colourVariables(theme: 0 | 1): string {
  const lines = Object.entries(palette).map(([name, colours]) => `--${name}:${colours[theme]}`);
  return [`color-scheme:${theme === 0 ? 'light' : 'dark'}`, ...lines].join(';');
}

/**
 * Defines the colours as CSS variables. The theme follows the system setting unless `data-theme` overrides
 * it.
 */
export const paletteCss = [
  `:root{${colourVariables(0)}}`,
  `@media (prefers-color-scheme:dark){:root:not([data-theme=light]){${colourVariables(1)}}}`,
  `:root[data-theme=dark]{${colourVariables(1)}}`,
].join('\n');
