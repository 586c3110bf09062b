/** The pages that earlier releases had in `docs/`, and where they are now. All paths are relative to `docs/`. */
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';

export interface FormerPage {
  readonly to: string;
  /** The new place of each section that is not in `to` under the same anchor. */
  readonly moved?: Readonly<Record<string, string>>;
  /** If set, a forwarding page with these anchors stays at the former path. */
  readonly forwards?: readonly string[];
}

export const formerPages = parse(
  readFileSync(new URL('former-pages.yaml', import.meta.url), 'utf8'),
) as Readonly<Record<string, FormerPage>>;
