/** `node main.ts FOLDER`: builds the playground there, and the pictures of the documentation. */
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { brotliCompressSync } from 'node:zlib';
import { playgroundPage } from './build-page.ts';
import { drawPictures } from './pictures.ts';

const [, , folder = 'docs'] = process.argv;
const page = await playgroundPage();
const file = join(folder, 'playground.html');
await mkdir(join(folder, 'pictures'), { recursive: true });
await writeFile(file, page);
for (const [name, svg] of await drawPictures()) await writeFile(join(folder, 'pictures', name), svg);
const packedKb = Math.round(brotliCompressSync(page).length / 1_000);
process.stdout.write(`${file}, ${packedKb} kB packed. Open it in a browser; it needs no network.\n`);
