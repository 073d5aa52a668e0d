/** A Web Push payload; see docs/protocol/notifications.md. */
export interface Push {
  readonly conversation?: string;
  readonly seq?: number;
  readonly call?: string;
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
  readonly media: "audio" | "video";
  readonly state: string;
}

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

export const fetchUnread = (conversation: string) =>
  get<UnreadMessages>(`conversations/${encodeURIComponent(conversation)}`);

export const fetchCall = async (call: string) => (await get<{ call: Call }>(`calls/${encodeURIComponent(call)}`))?.call;

async function post(path: string): Promise<void> {
  const headers = { "Content-Type": "application/json" };
  await fetch(`/v1/notifications/${path}`, { method: "POST", headers, body: "{}" }).catch(() => undefined);
}

export const decline = (call: string) => post(`calls/${encodeURIComponent(call)}/decline`);

/** Acknowledges a conversation's messages up to `seq`, so that this device gets no more pushes for them. */
export const acknowledge = (conversation: string, seq: number) =>
  post(`conversations/${encodeURIComponent(conversation)}/told?seq=${seq}`);
