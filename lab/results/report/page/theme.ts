import { colourNames, type ColourName } from '../../../explain/diagram/palette.ts';
import type { TimelineData } from '../timeline-data.ts';

export interface Colours extends Readonly<Record<ColourName, string>> {
  /** The colours of operations, by their `style`. */
  readonly styles: readonly string[];
  readonly ofHue: (hue: number, alpha: number) => string;
  readonly term: (term: number, alpha: number) => string;
}

/** Reads the canvas colours from the page's CSS variables, which follow the current theme. */
export function currentColours(hues: TimelineData['hues']): Colours {
  const style = getComputedStyle(document.documentElement);
  const colours = Object.fromEntries(
    colourNames.map((name) => [name, style.getPropertyValue(`--${name}`).trim()]),
  ) as Record<ColourName, string>;
  const ofHue = (hue: number, alpha: number): string =>
    `hsl(${hue} 62% ${colours['node-lightness']} / ${alpha})`;
  return {
    ...colours,
    styles: [colours.read, colours.write, colours.cas, colours.fail, colours.info],
    ofHue,
    term: (term, alpha) => ofHue(hues[term] ?? 0, alpha),
  };
}
