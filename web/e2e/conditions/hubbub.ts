import type { Page } from "puppeteer-core";
import { newRoomKey } from "../src/room-key.ts";
import type { Connect, Participant } from "./call.ts";
import { settings } from "./settings.ts";

export const ROOM = "conditions";

/** Connects the participants in a room of the web app at a port. */
export function throughHubbub(served: number, encrypted = settings.encrypted): Connect {
  return async (participants, link) => {
    const path = `/r/${ROOM}${encrypted ? `#k=${newRoomKey()}` : ""}`;
    for (const participant of participants) {
      const port = participant.linked ? await link.portFor("tcp", "127.0.0.1", served) : served;
      await join(participant, `http://localhost:${port}${path}`);
      if (encrypted) await participant.page.waitForSelector("[data-testid=encryption][data-state=on]");
    }
    for (const { page, camera, screen } of participants) {
      if (camera) await click(page, "[data-testid=camera]");
      if (screen) await click(page, "[data-testid=screen]");
    }
    const filmed = participants.find(({ camera }) => camera);
    for (const { page, watches } of participants) if (watches && filmed) await enlarge(page, filmed.name);
  };
}

async function join({ page, name, voice }: Participant, address: string): Promise<void> {
  await page.goto(address);
  await page.locator("[data-testid=lobby-name]").fill(name);
  await click(page, `[data-testid=lobby-mode-${voice ? "talk" : "muted"}]`);
  await click(page, "[data-testid=join]");
  await page.waitForSelector("[data-testid=room][data-state=connected][data-media=connected]");
}

/** Gives a camera a tile that is worth 720p. */
async function enlarge(page: Page, name: string): Promise<void> {
  const tile = `[data-testid=tile][data-participant-name="${name}"] [data-testid=tile-open]`;
  await page.waitForSelector(tile);
  await page.$eval(tile, (element) => element.dispatchEvent(new MouseEvent("dblclick", { bubbles: true })));
  await page.waitForSelector("[data-testid=enlarged]");
  await page.$$eval("button[data-testid=chat-toggle][aria-expanded=true]", ([toggle]) => toggle?.click());
}

/** Clicks by script, because controls fade when idle. */
export async function click(page: Page, selector: string): Promise<void> {
  await page.waitForSelector(`${selector}:not(:disabled)`);
  await page.$eval(selector, (element) => (element as HTMLElement).click());
}
