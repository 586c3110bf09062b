/** The script behind `make offered`: adds new public names to `offered.txt`. */
import { extendList } from './offered.ts';

await extendList();
