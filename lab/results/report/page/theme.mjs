/**
 * Reads the canvas colours from the page's CSS variables, so that the themes are defined in one place.
 * @param hues the hue of each Raft term
 */
export function currentColours(hues) {
  const style = getComputedStyle(document.documentElement);
  const [palette] = document.styleSheets[0].cssRules;
  const variables = [...palette.style].filter((name) => name.startsWith('--'));
  const colours = Object.fromEntries(
    variables.map((name) => [
      name.slice(2).replace(/-(.)/g, (_, letter) => letter.toUpperCase()),
      style.getPropertyValue(name).trim(),
    ]),
  );
  return {
    ...colours,
    styles: [colours.read, colours.write, colours.cas, colours.fail, colours.info],
    term: (term, alpha) => `hsl(${hues[term]} 62% ${colours.nodeLightness} / ${alpha})`,
  };
}
