/** Typed access to the elements of a page. */

/** Returns the first element that matches. @throws Error if there is none, or it is of another class */
export function find<Found extends Element>(
  selector: string,
  type: new () => Found,
  within: ParentNode = document,
): Found {
  const element = within.querySelector(selector);
  if (element instanceof type) return element;
  throw new Error(`the page has no ${type.name} at ${selector}`);
}

/** Returns the event's target or its nearest ancestor that matches. */
export function closestTo({ target }: Event, selector: string): HTMLElement | SVGElement | null {
  return target instanceof Element ? target.closest<HTMLElement | SVGElement>(selector) : null;
}
