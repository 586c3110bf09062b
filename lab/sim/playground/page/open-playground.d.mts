import type { OwnNode } from '../guest/node-worker.ts';

export function openPlayground(
  url: string,
  ownNode: OwnNode & { readonly language: 'en' | 'zh'; readonly showLine?: (line: number) => void },
): void;
