import { isApple, type KeyState, type Shortcut } from "./shortcuts";

export type NavigationKey =
  | { readonly kind: "switcher" }
  /** Joins the voice of the room in view. */
  | { readonly kind: "join" }
  /** To the previous or next room or conversation, or only among the `unread` ones. */
  | { readonly kind: "step"; readonly step: -1 | 1; readonly unread: boolean };

/** What has the focus: a field with `text` in it, a control that opens a `list` on Alt+Down, or anything else. */
export type Focused = "text" | "list" | "other";

export function focusedKind(target: EventTarget | null): Focused {
  if (target instanceof HTMLSelectElement || (target instanceof HTMLInputElement && target.list)) return "list";
  const isField = target instanceof HTMLInputElement || target instanceof HTMLTextAreaElement;
  return isField && target.value !== "" ? "text" : "other";
}

/** The signed-in view's action for a key combination. */
export function navigationKeyOf(
  pressed: KeyState & { readonly isComposing: boolean },
  focused: Focused,
  apple = isApple(),
): NavigationKey | undefined {
  const { key, code, ctrlKey, metaKey, altKey, shiftKey } = pressed;
  if (pressed.isComposing || key === "Process") return undefined;
  if (altKey) {
    if (ctrlKey || metaKey || (key !== "ArrowUp" && key !== "ArrowDown")) return undefined;
    // On a Mac, Option with these keys moves or selects by paragraph (Apple, "Mac keyboard shortcuts").
    if (focused === "list" || (apple && focused === "text")) return undefined;
    return { kind: "step", step: key === "ArrowUp" ? -1 : 1, unread: shiftKey };
  }
  // On a Mac, Ctrl+K deletes to the end of the line.
  if (apple ? ctrlKey || !metaKey : metaKey || !ctrlKey) return undefined;
  if (shiftKey) return key === "Enter" ? { kind: "join" } : undefined;
  // For non-Latin layouts, use the physical key.
  return (/^[a-z]$/i.test(key) ? key.toLowerCase() === "k" : code === "KeyK") ? { kind: "switcher" } : undefined;
}

/** The key labels of each action. */
export function navigationKeys(apple = isApple()): Record<"switcher" | "join" | "step" | "unread" | "menu", string[]> {
  const [command, alt, shift] = apple ? (["⌘", "⌥", "⇧"] as const) : (["Ctrl", "Alt", "Shift"] as const);
  return {
    switcher: [command, "K"],
    join: [command, shift, "Enter"],
    step: [alt, "↑ ↓"],
    unread: [alt, shift, "↑ ↓"],
    menu: [shift, "F10"],
  };
}

/** The shortcut of Join voice, for its button. */
export function joinShortcut(apple = isApple()): Shortcut {
  const keys = navigationKeys(apple).join;
  return { keys, text: keys.join(apple ? "" : "+"), aria: `${apple ? "Meta" : "Control"}+Shift+Enter` };
}
