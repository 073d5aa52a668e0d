import { label, type Sender } from "./names";

/** A Web Push payload; see docs/protocol/notifications.md. */
export interface Push {
  readonly conversation?: string;
  readonly seq?: number;
  readonly call?: string;
  readonly ring?: string;
  /** Unix milliseconds. */
  readonly expiresAt?: number;
  readonly over?: string;
  /** Updates an existing notification without alerting. */
  readonly quietly?: boolean;
}

interface User {
  readonly id: string;
  readonly name: string;
}

export interface UnreadMessages {
  readonly conversation: {
    readonly id: string;
    readonly kind: "room" | "direct" | "group";
    readonly name: string;
    readonly room?: string;
  };
  readonly posts: readonly {
    readonly seq: number;
    readonly from: User;
    readonly text: string;
    readonly files?: readonly unknown[];
  }[];
  readonly unread: number;
}

export interface Call {
  readonly id: string;
  readonly from: User;
  readonly state: string;
  /** Of a 1:1 call. */
  readonly media?: "audio" | "video";
  /** Of a ring. */
  readonly room?: string;
  readonly title?: string;
}

/** A 1:1 call, or a ring into a room. */
export type Kind = "call" | "ring";

/** Browsers soon terminate a worker that shows no notification. */
const timeoutMs = 5_000;

/** Fetches with the session cookie. Resolves to undefined on failure or timeout. */
async function get<T>(path: string): Promise<T | undefined> {
  try {
    const response = await fetch(`/v1/notifications/${path}`, { signal: AbortSignal.timeout(timeoutMs) });
    return response.ok ? ((await response.json()) as T) : undefined;
  } catch {
    return undefined;
  }
}

/** Adds the sender's mark and username to their name. */
async function labelled<T extends { readonly from: User }>(sent: T): Promise<T> {
  const sender = await get<Sender>(`users/${encodeURIComponent(sent.from.id)}`);
  return { ...sent, from: { id: sent.from.id, name: label(sent.from, sender) } };
}

export async function fetchUnread(conversation: string): Promise<UnreadMessages | undefined> {
  const unread = await get<UnreadMessages>(`conversations/${encodeURIComponent(conversation)}`);
  return unread && { ...unread, posts: await Promise.all(unread.posts.map(labelled)) };
}

export async function fetchCall(kind: Kind, id: string): Promise<Call | undefined> {
  const call = (await get<Partial<Record<Kind, Call>>>(`${kind}s/${encodeURIComponent(id)}`))?.[kind];
  return call && labelled(call);
}

async function post(path: string): Promise<void> {
  const headers = { "Content-Type": "application/json" };
  await fetch(`/v1/notifications/${path}`, { method: "POST", headers, body: "{}" }).catch(() => undefined);
}

export const decline = (kind: Kind, id: string) => post(`${kind}s/${encodeURIComponent(id)}/decline`);

/** Acknowledges a conversation's messages up to `seq`, so that this device gets no more pushes for them. */
export const acknowledge = (conversation: string, seq: number) =>
  post(`conversations/${encodeURIComponent(conversation)}/told?seq=${seq}`);
