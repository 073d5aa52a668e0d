import { flushSync } from "svelte";
import { SvelteMap, SvelteSet } from "svelte/reactivity";
import type { SuspendedSession } from "../app/suspended";
import { openTabChannel } from "../app/tab-channel";

type TabMessage =
  /** Asks every tab to report its room. */
  | { kind: "ask" }
  /** Reports a tab's room, or "" for none. The tab holds `lock` until it leaves or closes. */
  | { kind: "in"; tab: string; room: string; lock?: string }
  /** Requests a handover of the session in this room. */
  | { kind: "take"; tab: string; room: string }
  | { kind: "given"; to: string; stay: SuspendedSession }
  /** Asks every tab to stay muted while the sender holds `lock`. */
  | { kind: "hold"; lock: string }
  | { kind: "held"; tab: string; lock: string }
  /** Ends a hold, and leaves the tabs muted. */
  | { kind: "interrupt"; lock: string };

/** Keeps the other tabs muted until `release`. */
export interface TabsHold {
  /** Resolves to whether every tab that is in voice has confirmed it. */
  readonly confirmed: Promise<boolean>;
  readonly release: () => void;
  /** Like `release`, but nobody is unmuted. It is for a recording that the user has not ended, who may still be speaking. */
  readonly interrupt: () => void;
}

/** The room that a tab reports during a call. No room can have this name. */
export const inCall = "call:";

/** How long another tab may take to respond. Background tabs are throttled. */
const responseTimeoutMs = 3_000;

/**
 * Tracks which rooms the browser's other tabs are in. A closed or crashed tab is detected through the release of its
 * Web Lock (w3.org/TR/web-locks).
 */
export class Tabs {
  /** Called before an interrupted hold of another tab ends. */
  oninterrupted: () => void = () => {};

  readonly #id = Array.from(crypto.getRandomValues(new Uint32Array(4))).join("-");
  readonly #channel = openTabChannel("hubbub.tabs");
  /** The other tabs by id. */
  readonly #others = new SvelteMap<string, { readonly room: string; readonly lock: string | undefined }>();
  #room = "";
  /** Held while in a room, with a new name for each join. */
  #lock: string | undefined;
  #release = () => {};
  #locks = 0;
  /** This tab's holds by lock, each with the function that counts a tab's confirmation. */
  readonly #holds = new SvelteMap<string, (tab: string) => void>();
  /** The locks of the other tabs' holds. */
  readonly #heldBy = new SvelteSet<string>();
  #onHandover: (stay: SuspendedSession) => void = () => {};

  /** `handOver` leaves the room and returns the state that the other tab needs to resume. */
  constructor(handOver: () => SuspendedSession | undefined) {
    if (!this.#channel) return;
    this.#channel.onmessage = ({ data }: MessageEvent<TabMessage>) => {
      if (data.kind === "ask") this.#report();
      else if (data.kind === "hold") this.#obey(data.lock);
      else if (data.kind === "held") this.#holds.get(data.lock)?.(data.tab);
      else if (data.kind === "interrupt") this.#interrupt(data.lock);
      else if (data.kind === "in") this.#trackTab(data);
      else if (data.kind === "given" && data.to === this.#id) this.#onHandover(data.stay);
      else if (data.kind === "take" && data.room === this.#room) {
        const stay = handOver();
        if (stay) this.#send({ kind: "given", to: data.tab, stay });
      }
    };
    this.#send({ kind: "ask" });
  }

  /** A room that another tab is in, if any. */
  get otherRoom(): string | undefined {
    return [...this.#others.values()][0]?.room;
  }

  /** Whether another tab is in this room. */
  has(room: string): boolean {
    return [...this.#others.values()].some((other) => other.room === room);
  }

  /** Whether another tab records from the microphone. This one must then be muted, by an effect. */
  get heldBack(): boolean {
    return this.#heldBy.size > 0;
  }

  /** Sets `heldBack` in the other tabs, until the release or the end of this tab. */
  holdOthers(): TabsHold {
    const lock = `hubbub.hold.${this.#id}.${++this.#locks}`;
    const pending = new SvelteSet(this.#others.keys());
    let release = () => {};
    const released = new Promise<void>((resolve) => (release = resolve));
    const confirmed = new Promise<boolean>((resolve) => {
      const isConfirmed = () => ![...pending].some((tab) => this.#others.has(tab));
      const timer = setTimeout(() => resolve(isConfirmed()), responseTimeoutMs);
      const check = () => {
        if (!isConfirmed()) return;
        clearTimeout(timer);
        resolve(true);
      };
      const held = async () => {
        this.#holds.set(lock, (tab) => {
          pending.delete(tab);
          check();
        });
        this.#send({ kind: "hold", lock });
        await released;
        this.#holds.delete(lock);
      };
      if ("locks" in navigator) void navigator.locks.request(lock, held).catch(() => {});
      check();
    });
    const interrupt = () => {
      this.#send({ kind: "interrupt", lock });
      setTimeout(release, responseTimeoutMs); // the lock's release must not overtake the message
    };
    return { confirmed, release, interrupt };
  }

  /** Reports this tab's room, or "" for none. */
  enter(room: string): void {
    if (room === this.#room) return;
    this.#room = room;
    this.#release();
    this.#lock = undefined;
    if (room && navigator.locks) this.#acquireLock();
    else this.#broadcastRoom();
  }

  /** Requests the session from the tab in this room. Resolves to undefined on timeout. */
  takeOver(room: string): Promise<SuspendedSession | undefined> {
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        // The tab is gone.
        for (const [tab, other] of this.#others) if (other.room === room) this.#others.delete(tab);
        resolve(undefined);
      }, responseTimeoutMs);
      this.#onHandover = (stay) => {
        clearTimeout(timer);
        resolve(stay);
      };
      this.#send({ kind: "take", tab: this.#id, room });
    });
  }

  #report(): void {
    this.#broadcastRoom();
    for (const lock of this.#holds.keys()) this.#send({ kind: "hold", lock });
  }

  #obey(lock: string): void {
    if (this.#heldBy.has(lock)) return;
    this.#heldBy.add(lock);
    flushSync(); // mutes before the confirmation
    this.#send({ kind: "held", tab: this.#id, lock });
    void navigator.locks.request(lock, () => this.#heldBy.delete(lock)).catch(() => {});
  }

  #interrupt(lock: string): void {
    this.oninterrupted();
    this.#heldBy.delete(lock);
  }

  #trackTab({ tab, room, lock }: TabMessage & { kind: "in" }): void {
    if (!room) return void this.#others.delete(tab);
    const awaited = lock === undefined || this.#others.get(tab)?.lock === lock;
    this.#others.set(tab, { room, lock });
    if (awaited) return;
    const onReleased = () => {
      // The tab may have joined another room with a new lock.
      if (this.#others.get(tab)?.lock === lock) this.#others.delete(tab);
    };
    // Rejects only while this page is unloading.
    void navigator.locks.request(lock, onReleased).catch(() => {});
  }

  /** Acquires a lock, then broadcasts this tab's room. */
  #acquireLock(): void {
    const lock = (this.#lock = `hubbub.tab.${this.#id}.${++this.#locks}`);
    const released = new Promise<void>((resolve) => (this.#release = resolve));
    const held = () => {
      this.#broadcastRoom();
      return released;
    };
    void navigator.locks.request(lock, held).catch(() => {});
  }

  #broadcastRoom(): void {
    this.#send({ kind: "in", tab: this.#id, room: this.#room, ...(this.#lock && { lock: this.#lock }) });
  }

  #send(message: TabMessage): void {
    this.#channel?.postMessage(message);
  }
}
