/** The style sheet and the script of every page. A bundle for a browser contains their texts instead of this code. */
import { paletteCss } from '../../explain/diagram/palette.ts';
import { pageScript, scriptHash, styleSheet } from './page-script.ts';

export const shellCss = (): string => `${paletteCss}\n${styleSheet('results/report/page/shell.css')}`;
export const themeScript = (): string => `(()=>{${pageScript('theme')}})()`;
export const themeScriptHash = (): string => scriptHash(themeScript());
