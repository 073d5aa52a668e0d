import type { QuietHours } from "@hubbub/client";
import { untrack } from "svelte";
import { canNotify, clearNotification, onNotificationOpened, type Target } from "../../notifications/platform/system";
import {
  supportsPush,
  registerServiceWorker,
  subscribe,
  unsubscribe,
} from "../../notifications/platform/service-worker";
import { Stored } from "../../storage/stored.svelte";
import { hasAttention } from "../app/attention";
import type { Calls } from "../room/calls.svelte";
import type { Connection } from "../app/connection.svelte";
import type { Home } from "./home.svelte";
import type { Page } from "../app/page.svelte";
import type { VoiceClient } from "../app/voice-client";

/** How this device is notified of messages and calls: by Web Push (`push`), or only while the page is open (`page`). */
export type NotificationMode = "push" | "page" | "off" | "blocked" | "unsupported";

/** The user counts as away after this long without input. */
const awayAfterMs = 3 * 60_000;

/** Notification permission, Web Push subscription and quiet hours for this device. */
export class Notifications {
  permission = $state<NotificationPermission | "unsupported">(canNotify() ? Notification.permission : "unsupported");
  /** The opt-in: "yes", "no" or "" if not asked yet. */
  readonly #answer = new Stored<string>("hubbub.notifications", (text) => text ?? "", String);
  pushSubscribed = $state(false);
  working = $state(false);
  failed = $state(false);
  readonly #page: Page;
  readonly #connection: Connection;
  readonly #home: Home;
  /** The last ring that was accepted from a notification, perhaps before the page learned of it. */
  acceptedRing = $state<string>();
  readonly #calls: Calls;
  /** A call answered from a notification before the page learned of it. */
  #answering = $state<string>();

  constructor(page: Page, connection: Connection, home: Home, calls: Calls) {
    this.#page = page;
    this.#connection = connection;
    this.#home = home;
    this.#calls = calls;
    // The permission is granted to the site, so another tab's answer may have come with it.
    this.#answer.onfollow = () => {
      if (canNotify()) this.permission = Notification.permission;
    };
  }

  get mode(): NotificationMode {
    if (this.permission === "unsupported") return "unsupported";
    if (this.permission === "denied") return "blocked";
    if (this.permission === "default" || this.#answer.value === "no") return "off";
    return this.pushSubscribed ? "push" : "page";
  }

  /** Whether to offer notifications: the user has direct messages and was never asked. */
  get shouldOffer(): boolean {
    return (
      this.mode === "off" &&
      this.#answer.value === "" &&
      this.#home.conversations.some(({ kind, last }) => kind !== "room" && last > 0)
    );
  }

  /** Requests permission. Must be called from a user gesture. */
  async turnOn(): Promise<void> {
    this.working = true;
    this.failed = false;
    try {
      this.permission = await Notification.requestPermission();
      if (this.permission !== "granted") return;
      this.#answer.value = "yes";
      if (this.#connection.client) await this.#subscribeToPush(this.#connection.client);
    } catch {
      this.failed = true;
    } finally {
      this.working = false;
    }
  }

  async turnOff(): Promise<void> {
    this.#answer.value = "no";
    this.pushSubscribed = false;
    await this.#page.attempt(
      Promise.all([this.#connection.client?.notifications.unsubscribe(), unsubscribe().catch(() => {})]),
    );
  }

  decline(): void {
    this.#answer.value = "no";
  }

  async setQuiet(hours: QuietHours | null): Promise<void> {
    this.#page.quiet.hours = hours;
    await this.#page.attempt(this.#connection.client?.notifications.setQuietHours(hours) ?? Promise.resolve());
  }

  /** Call once during root component initialization. */
  follow(): void {
    const { language } = this.#page;
    $effect(() => {
      registerServiceWorker(language.locale);
      const link = document.querySelector<HTMLLinkElement>('link[rel="manifest"]');
      if (link)
        link.href = language.locale === "en" ? "/manifest.webmanifest" : `/manifest.${language.locale}.webmanifest`;
    });
    // Subscribe immediately: the service worker's message may be queued already.
    const stop = onNotificationOpened((target) => this.#open(target));
    $effect(() => stop);
    this.#openLaunchUrl();
    $effect(() => {
      const call = this.#calls.incoming.find(({ id }) => id === this.#answering);
      if (call) untrack(() => ((this.#answering = undefined), void this.#calls.accept(call)));
    });
    $effect(() => {
      const { client } = this.#connection;
      if (client && this.#home.open) return untrack(() => this.#begin(client));
    });
    this.#reportViewedConversation();
    $effect(() => {
      const { open, unread } = this.#home;
      if (open) void (unread > 0 ? navigator.setAppBadge?.(unread) : navigator.clearAppBadge?.())?.catch(() => {});
    });
  }

  #begin(client: VoiceClient): () => void {
    const { quiet } = this.#page;
    client.notifications.settings().then(
      (settings) => {
        quiet.hours = settings.quiet ?? null;
        // Browsers rotate push subscriptions.
        if (this.permission === "granted" && this.#answer.value !== "no")
          void this.#subscribeToPush(client, settings.key).catch(() => {});
      },
      () => {},
    );
    const stops = [
      client.notifications.on("quiet", (hours) => (quiet.hours = hours)),
      client.conversations.on("missed", (post, conversation) => {
        // Web Push covers a disconnect, but shows nothing while a window has the focus.
        if (!this.pushSubscribed || hasAttention()) void this.#home.alerts.receive(post, conversation);
      }),
    ];
    return () => stops.forEach((stop) => stop());
  }

  /** Subscribes to Web Push if supported. */
  async #subscribeToPush(client: VoiceClient, key?: string): Promise<void> {
    if (!supportsPush()) return;
    key ??= (await client.notifications.settings()).key;
    const subscription = await subscribe(key).catch(() => undefined);
    if (subscription) await client.notifications.subscribe(subscription.toJSON());
    this.pushSubscribed = subscription !== undefined;
  }

  /** Reports the viewed conversation, which suppresses its notifications on other devices. */
  #reportViewedConversation(): void {
    const { alerts } = this.#home;
    let active = $state(true);
    $effect(() => {
      let timer: ReturnType<typeof setTimeout>;
      const onActivity = () => {
        alerts.active = active = true;
        clearTimeout(timer);
        timer = setTimeout(() => (alerts.active = active = false), awayAfterMs);
      };
      onActivity();
      const events = ["visibilitychange", "pointerdown", "wheel", "keydown", "touchstart", "focus"];
      for (const event of events) window.addEventListener(event, onActivity, { capture: true, passive: true });
      return () => {
        clearTimeout(timer);
        for (const event of events) window.removeEventListener(event, onActivity, { capture: true });
      };
    });
    const viewed = $derived(active && hasAttention() ? this.#home.reading?.id : undefined);
    $effect(() => {
      const { client } = this.#connection;
      if (!client || !this.#home.open) return;
      client.notifications.looking(viewed);
      // The server stores this per connection.
      return client.on("state", (state) => state === "connected" && client.notifications.looking(viewed));
    });
    $effect(() => {
      if (viewed !== undefined) void clearNotification(`conversation-${viewed}`);
    });
  }

  #open({ conversation, call, ring }: Target): void {
    if (conversation !== undefined) this.#home.showConversation(conversation);
    if (call !== undefined) this.#answering = call;
    if (ring !== undefined) this.acceptedRing = ring;
  }

  /** Handles the launch URL of the installed app: the last view, or the list named by a shortcut. */
  #openLaunchUrl(): void {
    const params = new URLSearchParams(location.search);
    const list = params.get("show");
    if (list === "rooms" || list === "messages") this.#home.tab = list;
    if (params.has("app")) this.#home.showLast();
    else if (list !== null) history.replaceState(null, "", location.pathname);
  }
}
