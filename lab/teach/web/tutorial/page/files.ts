/** The download of a starter folder, and the loading of a student's file. */
import { strToU8, unzipSync, zipSync, type Zippable } from 'fflate/browser';
import { waivedIn, waiverKey } from '../../../tutorial/waivers.ts';
import { isLanguage, languages, type ProgrammingLanguage } from '../../runtime/languages.ts';
import type { TutorialContent } from '../content.ts';
import type { Work } from './work.ts';

const folder = 'my-raft';
const unix = 3;
const sourceBytesMax = 300_000;
const zipBytesMax = 50_000_000;

export function download({ language, source, outcomes }: Work, { starters, steps }: TutorialContent): void {
  // A step that ends a lab has not passed on a real cluster, so `verify` has to run it.
  const passed = steps.filter(({ id, endsLab }) => outcomes[id] === 'passed' && !endsLab);
  const waivers = waivedIn(Object.keys(outcomes)).map(waiverKey);
  const keys = [...passed.map(({ id }) => id), ...waivers];
  // The key is the path from the results folder to the node.
  const progress = { '..': Object.fromEntries(keys.map((key) => [key, outcomes[key]])) };
  const entries: Zippable = { [`${folder}/store/steps.json`]: strToU8(`${JSON.stringify(progress)}\n`) };
  for (const { path, text, mode } of starters[language].files)
    entries[`${folder}/${path}`] = [
      strToU8(path === languages[language].file ? source : text),
      { os: unix, attrs: mode * 2 ** 16 },
    ];
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([zipSync(entries).slice()], { type: 'application/zip' }));
  link.download = `${folder}-${language}.zip`;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

/** Reads a source file, or the one in a download. Returns undefined if it is neither. */
export async function readUpload(
  file: File,
): Promise<{ language: ProgrammingLanguage; source: string } | undefined> {
  if (file.size > zipBytesMax) return undefined;
  try {
    const bytes = new Uint8Array(await file.arrayBuffer());
    const [name = '', data = bytes] = file.name.endsWith('.zip') ? sourceInZip(bytes) : [file.name];
    const language = Object.keys(languages)
      .filter(isLanguage)
      .find((each) => name.endsWith(languages[each].file.replace('raft', '')));
    if (language === undefined || data.length > sourceBytesMax) return undefined;
    return {
      language,
      source: new TextDecoder('utf-8', { fatal: true }).decode(data).replaceAll(/\r\n?/g, '\n'),
    };
  } catch {
    return undefined;
  }
}

function sourceInZip(bytes: Uint8Array): readonly [string?, Uint8Array?] {
  // Only the first match is unpacked, so that the size limit holds for the whole archive.
  let matches = 0;
  const files = unzipSync(bytes, {
    filter: ({ name, originalSize }) =>
      originalSize <= sourceBytesMax &&
      Object.values(languages).some(({ file }) => `/${name}`.endsWith(`/${file}`)) &&
      ++matches === 1,
  });
  return Object.entries(files)[0] ?? [];
}
