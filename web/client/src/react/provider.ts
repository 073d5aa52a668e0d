import {
  createContext,
  createElement,
  useContext,
  useEffect,
  useCallback,
  useMemo,
  useState,
  useSyncExternalStore,
} from "react";
import type { ReactElement, ReactNode } from "react";
import type { Client } from "../client.js";
import { tokenFrom } from "../connection/token-url.js";
import type { ClientOptions } from "../core/options.js";
import { subjectOf, type Token } from "../element/credentials.js";
import { TabMute } from "./mute.js";
import { useValue } from "./state.js";
import { Store, type ConnectionStatus } from "./store.js";

export interface HubbubProviderProps {
  /** The server, `https://host`. */
  url: string;
  /** Your endpoint that responds to GET with an access token as text. Ignored if there is a `token`. */
  tokenUrl?: string | undefined;
  /** An access token, or a function that fetches one. Each new value renews the session, so memoize a function. */
  token?: Token;
  /** A guest's display name. */
  name?: string | undefined;
  /** Lets hosts move the user to another room. `useRoom` then refers to that one. */
  followMoves?: boolean | undefined;
  /** Read when the client is created. `exclusive` and `muteAfterAbsence` are on by default. */
  options?: Omit<ClientOptions, "url" | "token" | "name">;
  children?: ReactNode;
}

export const Context = createContext<{ store: Store; url: string; token: Token } | undefined>(undefined);

/**
 * Keeps a client connected while it is mounted. Another `url`, `tokenUrl`, `name` or `followMoves`, or another user's
 * token, replaces the client, which leaves its room and forgets its whispers.
 */
export function HubbubProvider(props: HubbubProviderProps): ReactElement {
  const { url, tokenUrl, name, followMoves = false, options, children } = props;
  const given = props.token || undefined;
  const token = useMemo(() => given ?? (tokenUrl ? tokenFrom(tokenUrl) : undefined), [given, tokenUrl]);
  const subject = typeof token === "function" ? tokenUrl : subjectOf(token);
  const [userChanges, setUserChanges] = useState(0);
  const [mute] = useState(() => new TabMute());
  const store = useMemo(() => {
    const defaults = { exclusive: true, muteAfterAbsence: true };
    const identity = { ...(name && { name }), ...(token && { token }) };
    return new Store({ ...defaults, ...options, url, ...identity }, mute, followMoves);
  }, [url, name, followMoves, subject, userChanges]);
  useEffect(() => store.updateToken(token), [store, token]);
  useEffect(() => store.on("ended", ({ cause }) => cause === "user_changed" && setUserChanges((n) => n + 1)), [store]);
  const value = useMemo(() => ({ store, url, token }), [store, url, token]);
  return createElement(Context.Provider, { value }, createElement(Lifetime), children);
}

/** The provider's first child, so that the client starts before the effects of the others, which may join a room. */
function Lifetime(): null {
  const store = useStore();
  useEffect(() => {
    store.start();
    return () => store.stop();
  }, [store]);
  return null;
}

export function useStore(): Store {
  const context = useContext(Context);
  if (!context) throw new Error("Hubbub's hooks need a <HubbubProvider> around their component");
  return context.store;
}

/** Reads from the store after each change of its voice controller. `read` must return the same value until that changes. */
export function useVoice<T>(read: (store: Store) => T, initial: T): T {
  const store = useStore();
  const subscribe = useCallback((changed: () => void) => store.voice.on("changed", changed), [store]);
  return useSyncExternalStore(
    subscribe,
    () => read(store),
    () => initial,
  );
}

/** The provider's client, for everything that has no hook. It refuses to connect or join once the provider is gone. */
export function useClient(): Client {
  return useStore();
}

/** The state of the connection, and the local user. A failed connection is retried unless the server refused it. */
export function useConnection(): ConnectionStatus {
  return useValue(useStore().connection);
}
