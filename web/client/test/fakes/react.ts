import { act, createElement, StrictMode, type ReactNode } from "react";
import { createRoot } from "react-dom/client";
import { vi } from "vitest";

/** Returns a function that renders in StrictMode. There is no DOM, so components must render no elements. */
export function strictRoot(): (tree: ReactNode) => Promise<void> {
  vi.stubGlobal("IS_REACT_ACT_ENVIRONMENT", true);
  Object.assign(window, { HTMLIFrameElement: class {} });
  const container = Object.assign(new EventTarget(), { nodeType: 1, tagName: "DIV", ownerDocument: document });
  const root = createRoot(container as unknown as Element);
  return (tree) => perform(() => root.render(createElement(StrictMode, null, tree)));
}

/** Runs an action without awaiting it, advances the fake timers, and renders what has changed. */
export async function perform(action: () => unknown, milliseconds = 1): Promise<void> {
  await act(() => Promise.resolve(void action()).then(() => vi.advanceTimersByTimeAsync(0)));
  await act(() => vi.advanceTimersByTimeAsync(milliseconds));
}
