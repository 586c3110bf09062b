import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { LocatedDocument } from '../../formats/plan/located-document.ts';
import { problemLines } from '../../support/file-error.ts';
import type { FolderEntry } from '../../support/read-folder.ts';
import { messageOf } from '../../support/lab-error.ts';
import { textDecoderFor } from '../../support/text-decoder.ts';
import { manifestSchema, type Manifest } from '../../formats/manifest.ts';

/** Maximum size of a manifest. A typical one has only two fields. */
const manifestBytesMax = 16 * 1_024;

export async function readManifest(
  directory: string,
  { path, kind, bytes }: FolderEntry,
): Promise<Manifest | { readonly problem: string }> {
  if (kind === 'link')
    return { problem: `${path} is a link, and links are not followed. Submit the file itself.` };
  if (bytes > manifestBytesMax)
    return {
      problem: `${path} has ${bytes} bytes, but the limit is ${manifestBytesMax}. Its fields are described in docs/reference/grading.md.`,
    };
  const content = await readFile(join(directory, path));
  let text;
  try {
    text = textDecoderFor(path, content)(content);
  } catch (error) {
    return { problem: messageOf(error) };
  }
  const parsed = new LocatedDocument(text).parse(manifestSchema);
  return 'data' in parsed ? parsed.data : { problem: problemLines(path, parsed.problems) };
}
