import { readFile } from 'node:fs/promises';

/** Returns a file of `templates/`, with each `__name__` replaced by its value. */
export async function fillTemplate(file: string, values: Readonly<Record<string, string>>): Promise<string> {
  const text = await readFile(new URL(`templates/${file}`, import.meta.url), 'utf8');
  return text.replaceAll(/__([a-zA-Z\d]+)__/g, (_, name: string) => {
    const value = values[name];
    if (value === undefined) throw new Error(`the template ${file} needs a value for ${name}`);
    return value;
  });
}
