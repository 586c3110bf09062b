/** The links of a node whose peers the lab plays: it is their other end, and needs no proxy to disturb them. */
import { LabError } from '../../support/lab-error.ts';
import type { Links } from './links.ts';

const refuse = (): Promise<never> =>
  Promise.reject(new LabError('links', 'no fault can be put on the links of a node whose peers are played'));

export const undisturbedLinks: Links & Record<'suspend' | 'resume', () => Promise<void>> = {
  impose: refuse,
  move: refuse,
  lift: refuse,
  reset: () => Promise.resolve(),
  suspend: () => Promise.resolve(),
  resume: () => Promise.resolve(),
};
