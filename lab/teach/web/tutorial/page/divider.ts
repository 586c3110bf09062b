/** The line between two panes, which the mouse or the arrow keys move. */
import { html, type TemplateResult } from 'lit-html';

const percent = { min: 15, max: 65, perKey: 2 };

/** @param side the edge of the window at which the pane lies. The CSS variable of that name is its width. */
export function divider(side: 'left' | 'right', label: string, initial: number): TemplateResult {
  const move = (element: HTMLElement, to: number): void => {
    const width = Math.round(Math.max(percent.min, Math.min(percent.max, to)) * 10) / 10;
    element.ariaValueNow = String(width);
    element.parentElement?.style.setProperty(`--${side}`, `${width}%`);
  };
  const onKey = ({ key, currentTarget }: KeyboardEvent): void => {
    const element = currentTarget as HTMLElement;
    const direction = { ArrowLeft: -1, ArrowRight: 1 }[key] ?? 0;
    move(element, Number(element.ariaValueNow) + direction * percent.perKey * (side === 'left' ? 1 : -1));
  };
  const onDown = (event: PointerEvent): void => {
    event.preventDefault();
    (event.currentTarget as HTMLElement).setPointerCapture(event.pointerId);
  };
  const onMove = ({ currentTarget, pointerId, clientX }: PointerEvent): void => {
    const element = currentTarget as HTMLElement;
    const fromLeft = (100 * clientX) / innerWidth;
    if (element.hasPointerCapture(pointerId)) move(element, side === 'left' ? fromLeft : 100 - fromLeft);
  };
  return html`<div
    class="divider"
    role="separator"
    aria-orientation="vertical"
    tabindex="0"
    aria-label=${label}
    aria-valuenow=${initial}
    @keydown=${onKey}
    @pointerdown=${onDown}
    @pointermove=${onMove}
  ></div>`;
}
