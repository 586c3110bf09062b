/** `node main.ts FOLDER` writes the playground page and the documentation's pictures to FOLDER. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { brotliCompressSync } from 'node:zlib';
import { playgroundPage } from './build-page.ts';
import { renderPictures } from './pictures.ts';

const [, , folder = 'docs'] = process.argv;
const page = await playgroundPage();
const file = join(folder, 'playground.html');
await mkdir(join(folder, 'pictures'), { recursive: true });
await writeFile(file, page);
for (const [name, svg] of await renderPictures()) await writeFile(join(folder, 'pictures', name), svg);
const packedKb = Math.round(brotliCompressSync(page).length / 1_000);
process.stdout.write(`${file}, ${packedKb} kB compressed. Open it in a browser; it works offline.\n`);
