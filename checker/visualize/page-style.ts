/** The page's style sheet, with light and dark themes. The canvases also read their colours from it. */
export const pageStyle = `
:root {
  color-scheme: light dark;
  --ink: #1c2430; --soft: #5d6b7c; --line: #e3e7ec; --paper: #fff; --surface: #f5f7f9; --accent: #2457c5;
  --linearizable: #137a4a; --illegal: #c2263c; --undecided: #8f6200;
  --ok: #d5e4fa; --ok-edge: #5b8bd0; --info: #f8e2ae; --info-edge: #b07d00; --fail: #e4e6ea; --fail-edge: #9aa1ab;
  --core: #c2263c; --core-edge: #8c1427; --on-core: #fff;
  --support: #e8dbf7; --support-edge: #8e4ec6; --state: #e9edf1; --beside: #f6dcb4;
}
@media (prefers-color-scheme: dark) { :root {
  --ink: #e6ebf2; --soft: #94a3b5; --line: #262e38; --paper: #12161c; --surface: #1a2028; --accent: #8ab4ff;
  --linearizable: #4cc38a; --illegal: #ff7a85; --undecided: #e9b949;
  --ok: #1f3a60; --ok-edge: #5f93dc; --info: #4b3a0e; --info-edge: #d9a92e; --fail: #2b323b; --fail-edge: #77828f;
  --core: #ff7a85; --core-edge: #ffc2c8; --on-core: #12161c;
  --support: #3a2556; --support-edge: #b685e8; --state: #28313c; --beside: #5c431c;
} }
* { box-sizing: border-box; }
[hidden] { display: none; }
body { margin: 0; min-height: 100dvh; display: flex; flex-direction: column; background: var(--paper); color: var(--ink); font: 14px/1.5 system-ui, sans-serif; }
header, #keys > p, footer { padding-inline: 12px; }
header { padding-block: 12px; border-bottom: 1px solid var(--line); background: var(--surface); }
h1 { margin: 0; font-size: 22px; }
h2 { display: inline-block; margin: 0 12px 0 0; font-size: 16px; }
p { margin: 4px 0; max-width: 110ch; overflow-wrap: anywhere; }
code { font-family: ui-monospace, Menlo, Consolas, monospace; font-size: 0.93em; }
.verdict { padding: 2px 8px; border-radius: 5px; background: var(--undecided); color: var(--paper); font-size: 14px; font-weight: 700; }
.verdict.linearizable { background: var(--linearizable); }
.verdict.illegal { background: var(--illegal); }
.soft { color: var(--soft); }
nav { display: flex; flex-wrap: wrap; gap: 8px; align-items: center; margin-top: 8px; }
button, input { padding: 4px 11px; border: 1px solid var(--line); border-radius: 7px; background: var(--paper); color: inherit; font: inherit; }
input { width: 9em; }
button:hover { border-color: var(--accent); }
:focus-visible { outline: 2px solid var(--accent); outline-offset: -2px; }
ul { display: flex; flex-wrap: wrap; gap: 2px 14px; margin: 0; padding: 0; list-style: none; font-size: 13px; color: var(--soft); }
li::before { content: ''; display: inline-block; width: 12px; height: 12px; margin-right: 5px; vertical-align: -1px; background: var(--fill); border: solid var(--edge); border-width: 0 2px; }
li.ok { --fill: var(--ok); --edge: var(--ok-edge); }
li.info { --fill: var(--info); --edge: var(--info-edge); }
li.fail { --fill: var(--fail); --edge: var(--fail-edge); }
li.core { --fill: var(--core); --edge: var(--core-edge); }
li.support { --fill: var(--support); --edge: var(--support-edge); }
li.until::before { width: 2px; border: 0; background: var(--illegal); }
li.effect::before { width: 3px; height: 5px; vertical-align: 5px; border: 0; background: var(--ink); }
canvas { display: block; width: 100%; }
#axis { position: sticky; top: 0; z-index: 1; flex: none; background: var(--paper); border-block: 1px solid var(--line); }
main { flex: 1; }
section { padding-block: 14px 10px; border-bottom: 1px solid var(--line); }
section > :not(canvas) { margin-inline: 12px; }
section canvas { margin-top: 8px; touch-action: pan-y; }
footer { position: sticky; bottom: 0; min-height: 92px; max-height: 40dvh; overflow: auto; padding-block: 6px; border-top: 1px solid var(--line); background: var(--surface); }
footer .what { font-weight: 600; }
mark { background: var(--info); color: inherit; }
`;
