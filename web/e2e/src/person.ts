import { expect, type Locator, type Page } from "@playwright/test";
import type { Listener } from "./hearing.ts";
import type { AudioStats } from "./instrument.ts";
import type { Viewer } from "./seeing.ts";
import type { VideoStats } from "./video-instrument.ts";
import type { Watch } from "./watch.ts";

export type JoinMode = "talk" | "muted" | "listen";

/** The tones and video patterns that identify a participant. */
export interface Appearance {
  /** Microphone tones, default device first. */
  tones: readonly number[];
  /** The tone of their screen share audio. */
  screenTone: number;
  /** Camera patterns, default device first. */
  cameras: readonly string[];
  /** The pattern of their screen share. */
  screen: string;
}

/** Page object for a web app user. */
export class Person implements Listener, Viewer {
  constructor(
    readonly page: Page,
    readonly name: string,
    readonly appearance: Appearance,
    readonly origin: string,
    readonly watch: Watch,
    private readonly token?: string,
  ) {}

  /** The tone of their default microphone. */
  get tone(): number {
    return this.appearance.tones[0]!;
  }

  /** The pattern of their default camera. */
  get picture(): string {
    return this.appearance.cameras[0]!;
  }

  get(testId: string): Locator {
    return this.page.getByTestId(testId);
  }

  /** Opens a room link and stops at the lobby. `key` is that of an end-to-end encrypted room. */
  async open(room: string, key?: string): Promise<void> {
    const fragment = [key && `k=${key}`, this.token && `token=${this.token}`].filter(Boolean).join("&");
    await this.page.goto(`${this.origin}/r/${encodeURIComponent(room)}${fragment && `#${fragment}`}`);
    await expect(this.get("lobby")).toBeVisible();
  }

  /**
   * Opens the app and becomes available for calls. The caller should do this last, because the online list is polled
   * every 5 s.
   */
  async beOnline(): Promise<void> {
    await this.page.goto(`${this.origin}/${this.token ? `#token=${this.token}` : ""}`);
    await this.sayName();
    await this.get("reachable").check();
  }

  /** A user in the online list. The name must be unique across tests, because closed pages stay listed for the grace period. */
  online(who: { name: string }): Locator {
    return this.page.locator(`[data-testid=online-person][data-name="${who.name}"]`);
  }

  async call(who: { name: string }, media: "audio" | "video" = "audio"): Promise<void> {
    const button = media === "video" ? "online-call-video" : "online-call";
    await this.online(who).getByTestId(button).click();
    await expect(this.get("outgoing-call")).toContainText(who.name);
    await expect(this.get("outgoing-call")).toHaveAttribute("data-call-media", media);
  }

  /** Accepts the incoming call, with the camera if `media` is "video". */
  async accept(media: "audio" | "video" = "audio"): Promise<void> {
    await this.get(media === "video" ? "call-accept-video" : "call-accept").click();
  }

  /** Clicks a call control. Controls fade when idle, so move the pointer first. */
  async use(control: "camera" | "screen" | "mute" | "hang-up"): Promise<void> {
    const { width, height } = this.page.viewportSize()!;
    await this.page.mouse.move(width * Math.random(), height / 2);
    await this.get(control).click();
  }

  /** Waits for the call outcome message and hovers over it to keep it from expiring. */
  async expectOutcome(kind: string): Promise<void> {
    await this.page.locator(`[data-testid=call-outcome][data-kind=${kind}]`).hover();
  }

  /** Waits until both users are in the call and audio is connected. */
  async expectInCall(other: { name: string }): Promise<void> {
    await expect(this.get("call")).toHaveAttribute("data-person", other.name);
    await expect(this.get("call")).toHaveAttribute("data-connected", "true");
  }

  /** Joins the room from the lobby and waits until audio is connected. */
  async join(mode: JoinMode = "talk"): Promise<void> {
    await this.sayName();
    const choice = this.get(`lobby-mode-${mode}`);
    // The lobby remembers the previous mode.
    if (!(await choice.isChecked())) {
      await this.page.locator("label").filter({ has: choice }).click();
      await expect(choice).toBeChecked();
    }
    await this.get("join").click();
    await this.expectConnected();
  }

  /** The lobby asks for a name, unless the access token has one. */
  private async sayName(): Promise<void> {
    await expect(this.get("lobby")).toBeVisible();
    if (this.token) await expect(this.get("lobby-given-name")).toContainText(this.name);
    else await this.get("lobby-name").fill(this.name);
  }

  async enter(room: string, mode: JoinMode = "talk", key?: string): Promise<void> {
    await this.open(room, key);
    await this.join(mode);
  }

  async expectConnected(): Promise<void> {
    await expect(this.get("room")).toHaveAttribute("data-state", "connected");
    await expect(this.get("room")).toHaveAttribute("data-media", "connected");
  }

  /** A participant's tile on this user's page. */
  tile(of: { name: string }): Locator {
    return this.page.locator(`[data-testid=tile][data-participant-name="${of.name}"]`);
  }

  /** Records every state of a participant's tile, however brief. The returned function waits until the tile is removed. */
  async followTile(of: { name: string }): Promise<() => Promise<string[]>> {
    const follower = await this.tile(of).evaluateHandle((tile) => {
      const states: string[] = [];
      const gone = new Promise<string[]>((resolve) => {
        new MutationObserver((_, observer) => {
          const state = tile.getAttribute("data-state")!;
          if (states.at(-1) !== state) states.push(state);
          if (tile.isConnected) return;
          observer.disconnect();
          resolve(states);
        }).observe(document.body, {
          subtree: true,
          childList: true,
          attributes: true,
          attributeFilter: ["data-state"],
        });
      });
      return { gone };
    });
    return () => follower.evaluate(({ gone }) => gone);
  }

  heard(): Promise<number[]> {
    return this.page.evaluate(() => window.instrument.heard());
  }

  seen(): Promise<string[]> {
    return this.page.evaluate(() => window.videoInstrument.seen());
  }

  /** Waits until the self view shows exactly these patterns. */
  async expectToSeeThemselves(...pictures: string[]): Promise<void> {
    const seen = () => this.page.evaluate(() => window.videoInstrument.ownSeen());
    await expect.poll(seen, { message: `${this.name} sees themselves`, intervals: [50] }).toEqual([...pictures].sort());
  }

  /** Turns the tone on or off without changing the mute state. */
  async talk(talking: boolean): Promise<void> {
    await this.page.evaluate((talking) => window.instrument.setTalking(talking), talking);
  }

  stats(): Promise<AudioStats> {
    return this.page.evaluate(() => window.instrument.stats());
  }

  videoStats(): Promise<VideoStats> {
    return this.page.evaluate(() => window.videoInstrument.stats());
  }

  async say(text: string): Promise<void> {
    await this.openChat();
    await this.get("chat-input").fill(text);
    await this.get("chat-input").press("Enter");
  }

  async openChat(): Promise<void> {
    if ((await this.get("chat-toggle").getAttribute("aria-expanded")) !== "true") await this.get("chat-toggle").click();
    await expect(this.get("chat")).toBeVisible();
  }

  async openMenu(of: { name: string }): Promise<void> {
    await this.tile(of).getByTestId("tile-open").click();
    await expect(this.get("person-menu")).toBeVisible();
  }
}
