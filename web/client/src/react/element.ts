import { createElement, forwardRef, useContext, useEffect, useImperativeHandle, useRef } from "react";
import type { CSSProperties, ForwardedRef } from "react";
import { define } from "../element/define.js";
import type { HubbubRoomEvents } from "../element/events.js";
import type { HubbubRoom as Element } from "../element/hubbub-room.js";
import { Context } from "./provider.js";

const PROPERTIES = [
  "server",
  "room",
  "roomKey",
  "name",
  "token",
  "tokenUrl",
  "client",
  "muted",
  "captions",
  "exclusive",
  "followMoves",
  "muteAfterAbsence",
] as const;
type Property = (typeof PROPERTIES)[number];

/** `onPeople` gets the `detail` of the event `people`, and the event itself. */
type Handlers = {
  [K in keyof HubbubRoomEvents as `on${Capitalize<K>}`]?:
    ((detail: HubbubRoomEvents[K]["detail"], event: HubbubRoomEvents[K]) => void) | undefined;
};

export type HubbubRoomProps = { [K in Property]?: Element[K] | undefined } & Handlers & {
    id?: string;
    className?: string;
    style?: CSSProperties;
    lang?: string;
  };

function Wrapper({ id, className, style, lang, ...given }: HubbubRoomProps, ref: ForwardedRef<Element>) {
  const element = useRef<Element>(null);
  const applied = useRef<HubbubRoomProps>({});
  const provided = useContext(Context);
  const props = { ...(provided && { server: provided.url, token: provided.token, client: provided.store }), ...given };
  useImperativeHandle(ref, () => (define(), element.current!), []);
  // A hidden `<Activity>` ends effects but keeps the element. StrictMode restarts them before the microtask.
  const effects = useRef(0);
  useEffect(() => {
    const shown = element.current!;
    effects.current++;
    return () => queueMicrotask(() => void (--effects.current === 0 && shown.isConnected && shown.leave()));
  }, []);
  // React does not set a custom element's properties and listeners when it hydrates, and React 18 never does.
  useEffect(() => {
    define();
    // Only changes: assigning `muted={false}` again would unmute the user.
    for (const name of PROPERTIES)
      if (props[name] !== applied.current[name]) Reflect.set(element.current!, name, props[name]);
    applied.current = props;
    const listening = new AbortController();
    for (const [name, handler] of Object.entries(given)) {
      if (!name.startsWith("on") || typeof handler !== "function") continue;
      const listener = (event: Event) => void Reflect.apply(handler, undefined, [(event as CustomEvent).detail, event]);
      element.current!.addEventListener(name.slice(2).toLowerCase(), listener, { signal: listening.signal });
    }
    return () => listening.abort();
  });
  return createElement("hubbub-room", { ref: element, id, class: className, style, lang });
}

/** `<hubbub-room>` as a component. In a `HubbubProvider` it joins with that client, so a call leaves its room. */
export const HubbubRoom = /* @__PURE__ */ forwardRef(Wrapper);
