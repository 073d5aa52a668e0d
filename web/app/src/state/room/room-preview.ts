import { lookInside, type Door } from "@hubbub/client";
import { takeToken } from "../../text/access-token";
import type { Page } from "../app/page.svelte";

/** Milliseconds. */
const timeout = 1_500;

/** The current pre-join view of a room; undefined if the server refuses it or does not respond in time. */
export async function previewRoom(page: Page, room: string): Promise<Door | undefined> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  try {
    const request = lookInside(room, page.claims ? takeToken() : page.memory.guest);
    return await Promise.race([
      request,
      new Promise<undefined>((resolve) => (timer = setTimeout(() => resolve(undefined), timeout))),
    ]);
  } catch {
    return undefined;
  } finally {
    clearTimeout(timer);
  }
}
