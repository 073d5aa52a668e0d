import { secretIn } from "@hubbub/client";
import { untrack } from "svelte";
import { hideInvitation, readToken, renewsToken, takeToken } from "../text/access-token";
import { keyFromUrl } from "../text/room-key";
import { roomFromPath } from "../text/room-name";
import { takeTokenForRoom } from "../text/room-token";
import { suspendedSession } from "./app/suspended";
import { repairAddress } from "../text/key-address";
import { AutoIdle } from "./app/auto-idle";
import type { AppClient } from "./app/client-chunk";
import { Calls } from "./room/calls.svelte";
import { Connection, type Connect } from "./app/connection.svelte";
import {
  provideCalls,
  provideConnection,
  provideHome,
  provideNavigation,
  provideNotifications,
  providePage,
  providePeople,
  provideRoomParts,
  provideRooms,
} from "./context";
import { Home } from "./home/home.svelte";
import { wholeServer } from "./home/report-queue.svelte";
import { describeEnd } from "./room/describe-end";
import { followMediaSession } from "./room/media-session.svelte";
import { Navigation } from "./room/navigation.svelte";
import { Notifications } from "./home/notifications.svelte";
import { People } from "./app/people.svelte";
import { Page } from "./app/page.svelte";
import { openPastedLinks } from "./app/pasted-links";
import { consumeOidcResult } from "./app/oidc-result.svelte";
import { Rooms } from "./room/rooms.svelte";
import { inCall } from "./room/tabs.svelte";
import { followWhisperKey } from "./room/whisper-key";

/** The root of the app's state. Only the root component holds it; others get their parts through context. */
export class App {
  readonly page: Page;
  readonly connection: Connection;
  readonly navigation: Navigation;
  readonly calls: Calls;
  readonly rooms: Rooms;
  readonly people: People;
  readonly home: Home;
  readonly notifications: Notifications;
  #token: string | undefined;

  readonly needsConnection = $derived.by(() => {
    const { page, connection, navigation, calls, rooms, home } = this;
    if (home.open || home.opening) return true;
    if (navigation.place.kind !== "lobby" && navigation.place.kind !== "ended") return true;
    return (
      page.preferences.reachable ||
      rooms.joining ||
      calls.busy ||
      calls.outcomes.shown !== null ||
      connection.pending > 0
    );
  });

  /** Why the microphone is open. In the lobby it may stay open indefinitely for testing. */
  readonly microphoneUse = $derived.by(() => {
    const { kind } = this.navigation.place;
    const needed = this.rooms.joining || this.calls.busy;
    // What a call has opened closes with it. The home view tests the microphone only in the settings, which close it.
    const calling = this.calls.outgoing !== null || this.calls.accepting !== undefined;
    if (kind === "lobby" && !calling && !(needed && this.home.open)) return "trying";
    return kind !== "ended" || needed ? "talking" : "none";
  });

  constructor(connect?: Connect, token?: string) {
    const exposed = repairAddress(location);
    if (!connect) token ??= takeTokenForRoom(suspendedSession.peek()?.room);
    this.#token = token;
    this.page = new Page(token ? readToken(token) : null);
    this.connection = connect
      ? new Connection(connect, this.page.memory)
      : connectionByToken(this.page, () => this.#token);
    this.navigation = new Navigation(this.page.dialog);
    this.navigation.onleaving = (left) => void this.connection.finish(left);
    this.calls = new Calls(this.page, this.connection, this.navigation);
    this.people = new People(this.connection, () => this.page.language.t);
    this.page.labels = this.people;
    this.rooms = new Rooms(this.page, this.connection, this.navigation, this.calls, this.people);
    this.home = new Home(this.page, this.connection, this.navigation, this.people);
    this.connection.roleIn = (name) => {
      const { room, session } = this.navigation;
      return room === name && session ? session.roster.self.role : this.home.rooms.get(name)?.lasting?.role;
    };
    this.rooms.isViewingElsewhere = () => this.home.open && !this.home.inVoiceRoom;
    this.notifications = new Notifications(this.page, this.connection, this.home, this.calls);
    this.#persistGuestIdentity();
    this.page.keys.guardAcrossTabs();
    this.#readKey(exposed);
    openPastedLinks(this.page, () => {
      this.home.search.clear();
      this.followAddress();
      this.rooms.reloadOnNewToken();
    });
    followWhisperKey(this.page, () => this.navigation.session?.whispers);
    // Must run before the client's own pagehide listener, which is added on first connect and ends the session.
    window.addEventListener("pagehide", (event) => {
      if (event.persisted) return;
      this.page.trays.save();
      this.calls.suspend();
      this.rooms.suspend();
      this.page.memory.save();
    });
    consumeOidcResult();
    void this.calls.restore();
    void this.rooms.restore();
    void this.home.start();
  }

  /** Shows what the address bar names, after it has changed. */
  followAddress(): void {
    this.#readKey(repairAddress(location));
    if (this.home.open) this.home.syncFromUrl();
    else this.rooms.syncFromUrl();
  }

  /** While voice is connecting, there are no controls to take the shortcuts for mute and deafen. */
  onShortcut(action: string | undefined): void {
    const { place, session } = this.navigation;
    const joining = !session && (this.rooms.joining || place.kind === "returning" || place.kind === "call");
    if ((joining || this.calls.accepting) && (action === "mute" || action === "deafen"))
      this.navigation.pressEarly(action);
  }

  /** Takes the same user's newer token from a frame's address, without any other change. Returns whether it did. */
  renewToken(): boolean {
    const { page, connection } = this;
    if (window.parent === window || !page.claims || !renewsToken(this.#token ?? "")) return false;
    if (keyFromUrl(location) !== page.keys.of(roomFromPath(location.pathname))) return false;
    this.#token = takeToken();
    // An invited guest who has signed in no longer uses the invitation.
    if (this.#token && (page.claims.name !== undefined || !connection.home?.account))
      connection.client?.setToken?.(this.#token);
    return true;
  }

  #readKey(exposed: string | undefined): void {
    this.page.keys.readUrl(location);
    if (exposed !== undefined) this.page.keys.markExposed(exposed);
  }

  /** Provides the state to descendant components, and starts it. */
  provide(): void {
    const { page, connection, navigation, calls, rooms, people, home } = this;
    providePage(page);
    provideConnection(connection);
    provideNavigation(navigation);
    provideRoomParts(() => navigation.session);
    provideCalls(calls);
    provideRooms(rooms);
    providePeople(people);
    provideHome(home);
    provideNotifications(this.notifications);
    this.start();
  }

  /** Installs the effects that connect the parts and release unused resources. Call it within an effect. */
  start(): void {
    const { page, connection, navigation, calls, rooms, people } = this;
    this.notifications.follow();

    const { camera, devices, microphone, preferences } = page;
    $effect(() => void page.language.load());
    $effect(() => devices.watch());
    $effect(() => void (microphone.remoteControlled = connection.userState?.remoteToken === true));
    $effect(() => microphone.applyInputSettings());
    $effect(() => navigation.session?.voice.reportInputMode());
    $effect(() => void (microphone.track && hideInvitation()));
    $effect(() => void camera.setBlur(preferences.blur));
    $effect(() => navigation.session?.voice.setStereoPlacement(preferences.stereo));
    $effect(() => navigation.session?.voice.setLeveling(preferences.leveling, (user) => Boolean(people.of(user)?.bot)));
    $effect(() => navigation.session?.roomInfo.setRefuseUnencrypted(preferences.refuseUnencrypted.value));
    $effect(() => void (page.quiet.doNotDisturb = connection.userState?.status === "dnd"));
    followMediaSession(() => navigation.session?.voice);
    // Device labels are empty until permission is granted for that kind of device.
    $effect(() => {
      void [microphone.track, camera.track];
      void devices.refresh();
    });
    $effect(() => rooms.tabs.enter(navigation.call ? inCall : navigation.room));
    this.#syncHome();
    this.#reportEnds();
    this.#reportIdleness();
    $effect(() => {
      if (!this.needsConnection) untrack(() => connection.close());
    });
    $effect(() => {
      // A join from the lobby has taken the track already.
      if (this.microphoneUse !== "talking") untrack(() => rooms.joining || microphone.close());
    });
    // Keep the camera on for the pre-call preview and while it is published.
    $effect(() => {
      const { place, session } = navigation;
      if (calls.busy || place.kind === "returning") return;
      untrack(() => {
        if (!session?.video.camera && !session?.video.cameraOpening) camera.close();
      });
    });
  }

  /**
   * Preserves the tab's guest identity. A hidden page can be discarded without any further event (Page Lifecycle,
   * "discarded").
   */
  #persistGuestIdentity(): void {
    const { memory } = this.page;
    memory.load();
    document.addEventListener("visibilitychange", () => (document.hidden ? memory.save() : memory.clearSaved()));
    window.addEventListener("pageshow", ({ persisted }) => persisted && memory.clearSaved());
  }

  /**
   * Says why the user is out of a room while they view something else. The room's own view has a notice, and so has a
   * session that was replaced.
   */
  #reportEnds(): void {
    const { page, navigation, home } = this;
    $effect(() => {
      const { place } = navigation;
      if (place.kind !== "ended" || place.reason === "left" || place.reason === "replaced") return;
      untrack(() => {
        if (!home.open || (home.view.kind === "room" && home.view.room === place.room)) return;
        page.toasts.show(describeEnd(page, place));
      });
    });
  }

  #reportIdleness(): void {
    $effect(() => {
      const { client } = this.connection;
      if (!client) return;
      const idle = new AutoIdle((is) => client.ownState.setIdle(is));
      $effect(() => {
        const roster = this.navigation.session?.roster;
        idle.setSpeaking(roster?.isSpeaking(roster.self) === true);
      });
      return () => idle.close();
    });
  }

  /** Keeps the home view connected while the user is signed in. */
  #syncHome(): void {
    const { page, connection, navigation, people, home } = this;
    $effect(() => {
      const { account } = home;
      page.accountName = account?.name ?? "";
      if (account) untrack(() => people.changed(account));
    });
    let wasOpen = false;
    $effect(() => {
      const { client } = connection;
      if (!home.open) {
        if (wasOpen) untrack(() => home.leave());
        wasOpen = false;
        return;
      }
      wasOpen = true;
      // Another tab took over, or a moderator closed the connection.
      if (!client) return void untrack(() => home.reconnect());
      return untrack(() => home.follow(client));
    });
    // A string, so that changes to the room list that leave it the same reload nothing.
    const reviewed = $derived.by(() => {
      if (!home.open) return "[]";
      return JSON.stringify(connection.may("review_reports") ? [wholeServer] : home.reviewedRooms.sort());
    });
    $effect(() => {
      const [{ client }, scopes] = [connection, JSON.parse(reviewed) as string[]];
      if (client && scopes.length > 0) return untrack(() => home.reports.follow(client, scopes));
    });
    const call = $derived(home.open ? navigation.call : null);
    const inGroupCall = $derived(navigation.groupCall !== undefined);
    $effect(() => {
      const [current, isGroup] = [call, inGroupCall];
      untrack(() => (current && isGroup ? home.followGroupCall(current.group) : void home.followCall(current?.person)));
    });
    // Show the room that was just joined. `home.open` itself would repeat that with each update of the account or server.
    const isHomeOpen = $derived(home.open);
    $effect(() => {
      const { room, place } = navigation;
      if (place.kind === "room" && !place.background && isHomeOpen) untrack(() => home.show({ kind: "room", room }));
    });
  }
}

/** Returns a connection whose client is downloaded when it is first needed. */
function connectionByToken(page: Page, given: () => string | undefined): Connection {
  const client = { name: "hubbub-app", version: "1" };
  let Client: typeof AppClient;
  const connect: Connect = (name, resume, guest, socket) => {
    const token = page.claims ? given() : undefined;
    return new Client({
      name,
      client,
      conversations: true,
      moves: true,
      remote: true,
      permissions: true,
      exclusive: true,
      separateScreenAudio: true,
      muteAfterAbsence: true,
      keyLinks: (request) => page.keyConsent.decide(request),
      secretLinks: (request) => page.keyConsent.allowsSecret(request, secretIn(request.texts[0] ?? "") ?? "sign_in"),
      ...(token && { token }),
      ...(resume && { resume }),
      ...(guest && { guest }),
      ...(socket && { socket }),
    });
  };
  return new Connection(
    connect,
    page.memory,
    async () => void ({ AppClient: Client } = await import("./app/client-chunk")),
  );
}
