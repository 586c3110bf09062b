import { describe, expect, test } from '@jest/globals';
import { paletteCss } from './palette.ts';

const [light = '', , dark = ''] = paletteCss.split('\n');

function colour(theme: string, name: string): string {
  return new RegExp(`--${name}:(#[0-9a-f]{6})`).exec(theme)?.[1] ?? '';
}

/** Returns the relative luminance of a colour, as defined by WCAG 2.2. */
function luminance(hex: string): number {
  const [red = 0, green = 0, blue = 0] = [1, 3, 5]
    .map((at) => Number.parseInt(hex.slice(at, at + 2), 16) / 255)
    .map((share) => (share <= 0.04045 ? share / 12.92 : ((share + 0.055) / 1.055) ** 2.4));
  return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
}

function contrast(a: string, b: string): number {
  const [dim = 0, bright = 0] = [luminance(a), luminance(b)].toSorted((x, y) => x - y);
  return (bright + 0.05) / (dim + 0.05);
}

describe.each([
  ['light', light],
  ['dark', dark],
])('%s', (_, theme) => {
  test.each(['read', 'write', 'cas', 'background'])(
    'the colour for unknown outcomes contrasts with %s',
    (name) => {
      expect(contrast(colour(theme, 'info'), colour(theme, name))).toBeGreaterThan(3);
    },
  );
});
