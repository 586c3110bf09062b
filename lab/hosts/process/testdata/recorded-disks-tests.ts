/** Shared by `recorded-disks.system.test.ts` and `recorded-disks.soak.test.ts`. */
import { join } from 'node:path';
import { selectDisks } from '../../testdata/select-disks.ts';

selectDisks('recorder');

export const sourceOf = (name: string) =>
  ({ kind: 'command', argv: [process.execPath, join(import.meta.dirname, '../../testdata', name)] }) as const;
