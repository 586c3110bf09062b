/** The canvas takes its colours from the page's style sheet, so that light and dark are said in one place. */

/** The hue of a term, as `lab/diagram/colours.ts` has it: a term has one colour on the whole page. */
export function termHue(term) {
  const turn = (205 + (term - 1) * 137.508) % 360;
  return Math.round(20 + (turn * 320) / 360);
}

export function createTheme() {
  let cachedTheme;
  const read = () => {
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
      term: (term, alpha) => `hsl(${termHue(term)} 62% ${colours.nodeLightness} / ${alpha})`,
    };
  };
  return {
    colours: () => (cachedTheme ??= read()),
    forget() {
      cachedTheme = undefined;
    },
  };
}
