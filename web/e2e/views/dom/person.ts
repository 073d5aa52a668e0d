import { expect } from "vitest";
import type { JoinMode } from "../../src/person.ts";
import type { Locator } from "./locator.ts";
import type { Page } from "./page.ts";

/** Page object for a user, like that of the Chromium tests. */
export class Person {
  constructor(
    readonly page: Page,
    readonly name: string,
    private readonly token?: string,
  ) {}

  get(testId: string): Locator {
    return this.page.getByTestId(testId);
  }

  /** Opens a room link and stops at the lobby. `key` is that of an end-to-end encrypted room. */
  async open(room: string, key?: string): Promise<void> {
    const fragment = [key && `k=${key}`, this.token && `token=${this.token}`].filter(Boolean).join("&");
    await this.page.goto(`/r/${room}${fragment && `#${fragment}`}`);
    await expect(this.get("lobby")).toBeVisible();
  }

  /** Joins the room from the lobby. */
  async join(mode: JoinMode = "talk"): Promise<void> {
    if (!this.token) await this.get("lobby-name").fill(this.name);
    await this.get(`lobby-mode-${mode}`).check();
    await this.get("join").click();
    await this.expectConnected();
  }

  async enter(room: string, mode?: JoinMode): Promise<void> {
    await this.open(room);
    await this.join(mode);
  }

  async expectConnected(): Promise<void> {
    await expect(this.get("room")).toHaveAttribute("data-state", "connected");
    await expect(this.get("room")).toHaveAttribute("data-media", "connected");
  }

  tile(of: Person): Locator {
    return this.page.locator(`[data-testid=tile][data-participant-name="${of.name}"]`);
  }

  async openMenu(of: Person): Promise<void> {
    await this.tile(of).getByTestId("tile-open").click();
    await expect(this.get("person-menu")).toBeVisible();
  }

  async openChat(): Promise<void> {
    const isOpen = (await this.get("chat-toggle").getAttribute("aria-expanded")) === "true";
    if (!isOpen) await this.get("chat-toggle").click();
  }

  /** Sends a message from the composer that is on screen. */
  async write(text: string): Promise<void> {
    await this.get("chat-input").fill(text);
    await this.get("chat-input").press("Enter");
  }

  /** Sends a message in the chat of a voice room. */
  async say(text: string): Promise<void> {
    await this.openChat();
    await this.write(text);
  }
}
