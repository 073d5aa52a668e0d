import type { Door, HubbubError } from "@hubbub/client";
import type { RoomAddress } from "../../text/room-address";

/** What the server says about a link. `unknown` covers every failure that may pass. */
export type Finding =
  | { readonly state: "open"; readonly door: Door }
  | { readonly state: "invalid" | "forbidden" | "locked" | "full" | "unknown" };

interface Previews {
  preview(room: string, token?: string): Promise<Door>;
}

/** How long a finding is reused. */
export const maxAgeMs = 20_000;
/** How often a card checks for a newer finding. */
const pollMs = 5_000;
/** The number of requests within `maxAgeMs`. */
const maxLookups = 12;

/** Looks links up for all cards of one connection, within a rate limit. */
export class Lookups {
  static readonly #all = new WeakMap<Previews, Lookups>();

  readonly #previews: Previews;
  readonly #recent = new Map<string, { readonly at: number; readonly finding: Promise<Finding> }>();

  constructor(previews: Previews) {
    this.#previews = previews;
  }

  static of(previews: Previews): Lookups {
    const lookups = Lookups.#all.get(previews) ?? new Lookups(previews);
    Lookups.#all.set(previews, lookups);
    return lookups;
  }

  /** Reports a link's findings while the page is visible, except failures that may pass. Returns a stop function. */
  follow(address: RoomAddress, report: (finding: Finding) => void): () => void {
    const stopped = new AbortController();
    const refresh = async (): Promise<void> => {
      if (document.hidden) return;
      const finding = await this.find(address);
      if (!stopped.signal.aborted && finding.state !== "unknown") report(finding);
    };
    const timer = setInterval(() => void refresh(), pollMs);
    document.addEventListener("visibilitychange", () => void refresh(), { signal: stopped.signal });
    void refresh();
    return () => {
      stopped.abort();
      clearInterval(timer);
    };
  }

  /** Never rejects. */
  async find({ room, token }: RoomAddress, now = Date.now()): Promise<Finding> {
    for (const [key, { at }] of this.#recent) if (now - at >= maxAgeMs) this.#recent.delete(key);
    const key = `${room} ${token ?? ""}`;
    const known = this.#recent.get(key);
    if (known) return known.finding;
    if (this.#recent.size >= maxLookups) return { state: "unknown" };
    const finding = this.#previews.preview(room, token).then((door): Finding => ({ state: "open", door }), findingOf);
    this.#recent.set(key, { at: now, finding });
    return finding;
  }
}

/** What a refusal says about a link. */
export function findingOf(error: unknown): Finding {
  const { reason, data } = error as Partial<HubbubError>;
  if (reason === "unauthorized") return { state: "invalid" };
  if (reason === "room_full") return { state: "full" };
  if (reason !== "forbidden") return { state: "unknown" };
  return { state: data?.["locked"] === true ? "locked" : "forbidden" };
}
