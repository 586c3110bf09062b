import type { PageFailure } from '../protocol.ts';
import type { App } from './app.ts';

/** Explains the usual errors in translating the pseudocode. */
export function languageHint(
  { texts, work }: App,
  { verdict, headline, line }: PageFailure,
): string | undefined {
  const error = `${headline} ${line?.action ?? ''}`;
  const [, key] = /'dict' object has no attribute '(\w+)'/.exec(error) ?? [];
  if (key !== undefined) return texts.dictKey(key);
  // Python itself names a missing module of its library.
  const [, name] = /(\w+)'? is not defined(?!.*forget to import)/.exec(error) ?? [];
  if (name !== undefined) return texts.unknownName(name, work.language === 'python' ? 'self' : 'this');
  if (error.includes('expected an indented block')) return texts.emptyBlock;
  return verdict === 'invalid' && line !== undefined ? texts.pastedPseudocode : undefined;
}
