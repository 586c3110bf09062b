/**
 * Builds HTML, SVG and XML. Everything that is interpolated into a `markup` template is escaped, unless it is
 * `Markup` already. The tag is not named `html`, because the formatter would then reformat the templates.
 */

/** A fragment that is safe to insert into a document. Only this file creates one. */
class Markup {
  /** Keeps other objects with a `text` from having this type. */
  declare private readonly brand: never;
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}
export type { Markup };

/** What a template accepts. The elements of an array are concatenated. */
export type Content = Markup | string | number | readonly Content[];

/** The values are escaped for element content and quoted attributes, but not for URLs, CSS or scripts. */
export function markup(literals: TemplateStringsArray, ...values: readonly Content[]): Markup {
  return new Markup(literals.reduce((text, literal, at) => text + textOf(values[at - 1] ?? '') + literal));
}

export const nothing = new Markup('');

export function joined(parts: readonly Content[], separator: Content = ''): Markup {
  return new Markup(parts.map(textOf).join(textOf(separator)));
}

/** Puts each fragment on its own line. */
export function stacked(lines: readonly Markup[]): Markup {
  return joined(lines, '\n');
}

/** Inserts the lab's own style sheet or script unescaped. Never use it for text from a node or a user. */
export function trusted(source: string): Markup {
  return new Markup(source);
}

function textOf(content: Content): string {
  if (content instanceof Markup) return content.text;
  return isList(content) ? content.map(textOf).join('') : escaped(String(content));
}

const isList: (content: Content) => content is readonly Content[] = Array.isArray;

const entities: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

function escaped(text: string): string {
  return withoutControls(text).replaceAll(/[&<>"']/g, (character) => entities[character] ?? character);
}

/** Replaces most control characters and unpaired surrogates, which XML 1.0 forbids even when escaped. */
function withoutControls(text: string): string {
  return text.toWellFormed().replaceAll(/[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]/g, '\ufffd');
}
