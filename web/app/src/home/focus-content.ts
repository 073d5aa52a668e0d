const joinButton = "[data-testid=join-voice]";

/** What a user wants first in a view, in order: its voice controls, its composer, or any control. */
const targets = ["[data-testid=mute]", joinButton, "[data-testid=chat-input]", "main :is(a, button)"];

/** Moves the focus from the sidebar, or from nowhere, to the view's main control. */
export function focusContent(): void {
  for (const selector of targets)
    for (const target of document.querySelectorAll<HTMLElement>(selector)) {
      // Disabled and hidden controls do not take it.
      target.focus();
      if (document.activeElement === target) return;
    }
}

/** Presses Join voice, if the view has it and it is enabled. */
export function pressJoin(): void {
  document.querySelector<HTMLElement>(joinButton)?.click();
}

/**
 * Has the next Tab reach Join voice, if the view has it (HTML Standard, "sequential focus navigation starting point").
 * The button itself must not get the focus, where a stray Enter or Space would open the microphone.
 */
export function tabToJoinNext(): void {
  const start = document.querySelector<HTMLElement>("[data-before-join]");
  start?.focus({ preventScroll: true });
  start?.blur();
}
