/** Colors derive from the surrounding text color, so the element suits light and dark pages and matches their contrast. */
export const style = `
:host { display: block; color: inherit; --tint: color-mix(in srgb, currentColor 9%, transparent); --line: color-mix(in srgb, currentColor 45%, transparent); }
:host([hidden]), [hidden] { display: none !important; }
* { box-sizing: border-box; }
form, ul, [part~=controls] { display: flex; flex-wrap: wrap; align-items: center; gap: 0.5em; margin: 0; padding: 0; }
button, input, select {
  font: inherit; letter-spacing: inherit; color: inherit; background: transparent; min-height: 2.75em; max-width: 100%; margin: 0; padding: 0.4em 1em;
  border: 1px solid var(--line); border-radius: var(--hubbub-radius, 0.5em);
}
button { background: var(--tint); cursor: pointer; }
button:hover { background: color-mix(in srgb, currentColor 16%, transparent); }
button[aria-disabled=true] { cursor: progress; opacity: 0.7; }
[part~=join] { border-color: var(--hubbub-accent, var(--line)); background: color-mix(in srgb, var(--hubbub-accent, currentColor) 16%, transparent); font-weight: 600; }
:focus-visible { outline: 2px solid var(--hubbub-accent, currentColor); outline-offset: 2px; }
input, select { flex: 1 1 6em; min-width: 0; max-width: 14em; padding-inline: 0.7em; text-overflow: ellipsis; }
option { background: Canvas; color: CanvasText; }
ul { list-style: none; max-height: 40vh; overflow: auto; padding: 3px; margin: 0 -3px 0.6em; }
li { display: inline-flex; align-items: center; gap: 0.35em; max-width: 100%; padding: 0.25em 0.8em; border-radius: 2em; background: var(--tint); overflow: hidden; overflow-wrap: anywhere; outline: 2px solid transparent; }
[part~=speaking] { outline-color: var(--hubbub-accent, #2a9d60); }
[part~=away] { opacity: 0.6; }
svg { flex: none; width: 1em; height: 1em; }
p { margin: 0.6em 0 0; }
p:empty { display: none; }
[part~=recording], [part~=broadcast], [part~=transcribing], [part~=encryption] { margin: 0 0 0.6em; }
[part~=recording]::before, [part~=broadcast]::before, [part~=transcribing]::before { content: "● "; color: #d33; }
button[aria-pressed=true] { border-color: var(--hubbub-accent, currentColor); box-shadow: inset 0 0 0 1px var(--hubbub-accent, currentColor); }
[part~=captions] { min-height: 3em; margin: 0 0 0.6em; padding: 0.5em 0.8em; border-radius: var(--hubbub-radius, 0.5em); background: var(--tint); overflow: clip; overflow-wrap: anywhere; }
[part~=caption] { margin: 0; }
[part~=caption-gap] { font-style: italic; }
[part~=captions-pending] { height: 1.5em; margin: -0.4em 0 0.4em; padding: 0 0.8em; overflow: hidden; white-space: nowrap; text-overflow: ellipsis; }
[part~=caption-speaker], [part~=whisper-sender] { font-weight: 600; }
[part~=whispers] { max-height: 12em; overflow: auto; margin: 0.6em 0 0; padding: 0.5em 0.8em; border-radius: var(--hubbub-radius, 0.5em); background: var(--tint); overflow-wrap: anywhere; }
[part~=whisper] { margin: 0; white-space: pre-wrap; }
.unseen { position: absolute; width: 1px; height: 1px; overflow: hidden; clip-path: inset(50%); white-space: nowrap; }
`;
