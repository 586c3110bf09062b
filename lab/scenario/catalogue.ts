import { readCatalogue } from './catalogue-assets.ts';

let texts: Readonly<Record<string, string>> | undefined;

/** Returns the text of `catalogue/NAME.scenario`. */
export function builtInText(name: string): string {
  texts ??= readCatalogue();
  const text = texts[name];
  if (text === undefined)
    throw new RangeError(`the lab's file scenario/catalogue/${name}.scenario is missing`);
  return text;
}
