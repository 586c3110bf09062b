import type { Language } from '../../../explain/story/text.ts';

/** Chinese if the browser prefers it, or the page around this one has chosen it. */
export function pageLanguage(): Language {
  return (document.documentElement.dataset.language ?? navigator.language).startsWith('zh') ? 'zh' : 'en';
}

/** Swaps in the Chinese texts of `bilingual` elements, if that is the page's language. */
export function translate(within: ParentNode): void {
  if (pageLanguage() !== 'zh') return;
  for (const element of within.querySelectorAll<HTMLElement>('[data-zh]')) {
    if (element.textContent === element.dataset.zh) continue;
    element.textContent = element.dataset.zh ?? '';
    element.lang = 'zh';
  }
}
