import { join } from 'node:path';
import { selectDisks } from '../../testdata/select-disks.ts';

selectDisks('recorder');

export const sourceOf = (name: string) =>
  ({ kind: 'command', argv: [process.execPath, join(import.meta.dirname, '../../testdata', name)] }) as const;
