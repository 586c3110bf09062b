import { inflateSync } from 'node:zlib';
import type { ViewData } from '../view-data.ts';

/** Returns the data of the first step-by-step view in a page. */
export function viewIn(page: string | undefined): ViewData {
  const [, packed] = / data-view="([^"]*)"/.exec(page ?? '') ?? [];
  if (packed === undefined) throw new Error('the page has no step-by-step view');
  return JSON.parse(inflateSync(Buffer.from(packed, 'base64')).toString()) as ViewData;
}
