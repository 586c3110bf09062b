/**
 * The page's script. It is kept as strings, because it runs in the browser and is embedded in the HTML file.
 */
import { controls } from './controls.ts';
import { details } from './details.ts';
import { history } from './history.ts';
import { order } from './order.ts';
import { paint } from './paint.ts';
import { view } from './view.ts';

export const pageScript = [history, order, view, paint, details, controls].join('');
