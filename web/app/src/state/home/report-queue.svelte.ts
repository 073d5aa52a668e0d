import type { UserReport } from "@hubbub/client";
import { SvelteMap } from "svelte/reactivity";
import type { VoiceClient } from "../app/voice-client";

/** The scope of server moderators. A host's scopes are the names of their rooms. */
export const wholeServer = "";

interface Loaded {
  readonly reports: readonly UserReport[];
  readonly open: number;
  readonly hasMore: boolean;
}

/** The pause after each scope's load, which keeps a host of many rooms below the server's rate limit. */
const pauseMs = 150;
const retryMs = 15_000;

/** The open reports that the user may review. */
export class ReportQueue {
  readonly #scopes = new SvelteMap<string, Loaded>();
  #addPage: (scope: string) => void = () => {};

  /** Newest first. Blocks do not apply, since a moderator has to see what was reported. */
  readonly reports = $derived(
    [...this.#scopes.values()].flatMap(({ reports }) => reports).sort((a, b) => b.time - a.time),
  );
  /** The number of open reports, including those that are not loaded. */
  readonly open = $derived([...this.#scopes.values()].reduce((sum, { open }) => sum + open, 0));
  readonly hasMore = $derived([...this.#scopes.values()].some(({ hasMore }) => hasMore));

  /** Loads these scopes and keeps them current. Returns the function that stops it and empties the queue. */
  follow(client: Pick<VoiceClient, "on" | "reports">, scopes: readonly string[]): () => void {
    // eslint-disable-next-line svelte/prefer-svelte-reactivity -- nothing renders it
    const stale = new Set<string>();
    // eslint-disable-next-line svelte/prefer-svelte-reactivity -- nothing renders it
    const pages = new Map<string, number>();
    let loading = false;
    let stopped = false;
    const drain = async () => {
      loading = true;
      for (const scope of stale) {
        if (stopped) return;
        stale.delete(scope);
        try {
          const loaded = await load(client, scope, pages.get(scope) ?? 1);
          if (!stopped) this.#scopes.set(scope, loaded);
        } catch (error) {
          if (isTemporary(error)) setTimeout(() => refresh(scope), retryMs);
        }
        await new Promise((resolve) => setTimeout(resolve, pauseMs));
      }
      loading = false;
    };
    const refresh = (scope: string) => {
      if (stopped || !scopes.includes(scope)) return;
      stale.add(scope);
      if (!loading) void drain();
    };
    const refreshAll = () => scopes.forEach((scope) => refresh(scope));
    const stops = [
      client.reports.on("changed", ({ room }) => refresh(scopes.includes(wholeServer) ? wholeServer : (room ?? ""))),
      client.on("state", (state) => state === "connected" && refreshAll()),
    ];
    this.#addPage = (scope) => {
      pages.set(scope, (pages.get(scope) ?? 1) + 1);
      refresh(scope);
    };
    refreshAll();
    return () => {
      stopped = true;
      for (const stop of stops) stop();
      this.#scopes.clear();
    };
  }

  loadMore(): void {
    for (const [scope, { hasMore }] of this.#scopes) if (hasMore) this.#addPage(scope);
  }

  /** Removes a resolved report without waiting for the server's notification. */
  remove(id: string): void {
    for (const [scope, loaded] of this.#scopes) {
      const reports = loaded.reports.filter((report) => report.id !== id);
      if (reports.length < loaded.reports.length)
        this.#scopes.set(scope, { ...loaded, reports, open: loaded.open - 1 });
    }
  }
}

async function load(client: Pick<VoiceClient, "reports">, scope: string, pages: number): Promise<Loaded> {
  const query = scope === wholeServer ? {} : { room: scope };
  let page = await client.reports.list(query);
  const reports = [...page.reports];
  for (let n = 1; n < pages && page.next !== undefined; n++) {
    page = await client.reports.list({ ...query, before: page.next });
    reports.push(...page.reports);
  }
  return { reports, open: page.open, hasMore: page.next !== undefined };
}

function isTemporary(error: unknown): boolean {
  const { reason } = error as { reason?: string };
  return reason === "unavailable" || reason === "rate_limited";
}
