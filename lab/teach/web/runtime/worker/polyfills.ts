/** The globals that Node has and some browsers lack. The bundler loads this module before all others. */
import 'core-js/es/async-disposable-stack/index.js';
import 'core-js/es/disposable-stack/index.js';
import 'core-js/es/symbol/async-dispose.js';
import 'core-js/es/symbol/dispose.js';

export { Buffer } from 'buffer';
