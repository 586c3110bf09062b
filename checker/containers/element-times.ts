/** What the operations on a set say about each of its elements, which is added at most once and removed at most once. */

/**
 * The timestamps of one element, as offsets in its row. All rows share one array, since millions of small objects
 * would burden the garbage collector.
 */
const addCall = 0;
/** The element had been added by this time: the earliest return of its `add`, or of a `contains` that found it. */
const addedBy = 1;
const removeCall = 2;
const removeReturn = 3;
/** The element was not removed before this time: the last call of a `contains` that found it. `settle` raises it. */
const presentUntil = 4;
/** The last call of a `contains` that did not find the element. */
const lastMissCall = 5;
const rowLength = 6;

/** The time of an operation that the history does not have. */
const never = -Infinity;

/** Elements are numbered from 0. Operations must be recorded in call order. An unknown outcome returns at Infinity. */
export class ElementTimes {
  #times: Float64Array;
  #count = 0;

  constructor(expectedElements: number) {
    this.#times = new Float64Array(rowLength * (2 + Math.floor(expectedElements)));
  }

  /** Makes sure that the elements up to this one have a row. */
  include(element: number): void {
    while (this.#count <= element) this.#addRow();
  }

  /** Returns false if the element has been added before. */
  recordAdd(element: number, call: number, end: number): boolean {
    if (this.#get(element, addCall) !== never) return false;
    this.#set(element, addCall, call);
    this.#lowerAddedBy(element, end);
    return true;
  }

  /** Returns false if the element has been removed before. */
  recordRemove(element: number, call: number, end: number): boolean {
    if (this.#get(element, removeCall) !== never) return false;
    this.#set(element, removeCall, call);
    this.#set(element, removeReturn, end);
    return true;
  }

  /** Records a `contains` that returned true. */
  recordHit(element: number, call: number, end: number): void {
    this.#set(element, presentUntil, call);
    this.#lowerAddedBy(element, end);
  }

  /** Records a `contains` that returned false. */
  recordMiss(element: number, call: number): void {
    this.#set(element, lastMissCall, call);
  }

  wasAddedBefore(element: number, time: number): boolean {
    return this.#get(element, addedBy) < time;
  }

  /** Call this after `settle`. */
  wasPresentThroughout(element: number, call: number, end: number): boolean {
    return this.wasAddedBefore(element, call) && end < this.#get(element, presentUntil);
  }

  /**
   * Chooses the times at which the element was added and removed: the latest possible addition and the earliest
   * possible removal. The element is then absent for as long as possible, which best explains any `contains` that
   * returned false.
   * @returns false if no choice of times fits the history.
   */
  settle(element: number): boolean {
    const earliestAddition = this.#get(element, addCall);
    const latestAddition = this.#get(element, addedBy);
    const lastHitCall = this.#get(element, presentUntil);
    const mayNeverBeAdded = latestAddition === Infinity && lastHitCall === never;
    if (mayNeverBeAdded) return true;
    if (earliestAddition === never || latestAddition < earliestAddition) return false;

    const removalCalled = this.#get(element, removeCall);
    const latestRemoval = this.#get(element, removeReturn);
    // The element can stay in the set forever in two cases: its removal got no response, or its removal could
    // have taken effect before its addition.
    const mayStay = removalCalled <= latestAddition || latestRemoval === Infinity;
    if (mayStay && this.#get(element, lastMissCall) <= latestAddition) return true;
    if (removalCalled === never) return false;

    const earliestRemoval = Math.max(lastHitCall, removalCalled);
    this.#set(element, presentUntil, earliestRemoval);
    return latestRemoval >= Math.max(earliestRemoval, earliestAddition);
  }

  #lowerAddedBy(element: number, time: number): void {
    if (time < this.#get(element, addedBy)) this.#set(element, addedBy, time);
  }

  #addRow(): void {
    const element = this.#count++;
    if (rowLength * this.#count > this.#times.length) {
      const longer = new Float64Array(2 * this.#times.length);
      longer.set(this.#times);
      this.#times = longer;
    }
    for (let field = 0; field < rowLength; field += 1) this.#set(element, field, never);
    this.#set(element, addedBy, Infinity);
  }

  #get(element: number, field: number): number {
    return this.#times[rowLength * element + field] ?? never;
  }

  #set(element: number, field: number, time: number): void {
    this.#times[rowLength * element + field] = time;
  }
}
