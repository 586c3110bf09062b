/** The pages that earlier releases had in `docs/`, and where they are now. All paths are relative to `docs/`. */
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';

export interface FormerPage {
  readonly to: string;
  /** The new place of each section that is not in `to` under the same anchor. */
  readonly moved?: Readonly<Record<string, string>>;
  /** A released file that prints the former path, as `COMMIT:FILE`. If set, a stub stays at that path. */
  readonly printedBy?: string;
  /** The anchors of the stub. */
  readonly anchors?: readonly string[];
}

export const formerPages = parse(
  readFileSync(new URL('former-pages.yaml', import.meta.url), 'utf8'),
) as Readonly<Record<string, FormerPage>>;
