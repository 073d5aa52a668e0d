import type { Connection } from "../app/connection.svelte";
import type { Page } from "../app/page.svelte";
import type { VoiceRoom } from "../app/voice-client";
import { RaisedHand } from "./raised-hand";

/** Changes the local participant's hand and name. Failures are shown as toasts. */
export class OwnActions {
  readonly #page: Page;
  readonly #connection: Pick<Connection, "renamed">;
  readonly #room: VoiceRoom;
  readonly #hand: RaisedHand;

  constructor(page: Page, connection: Pick<Connection, "renamed">, room: VoiceRoom) {
    this.#page = page;
    this.#connection = connection;
    this.#room = room;
    this.#hand = new RaisedHand(room, (why) => page.toasts.show(page.language.t.hall.lowered[why]));
  }

  toggleHand(): Promise<void> {
    return this.#page.attempt(this.#hand.toggle());
  }

  rename(name: string): Promise<void> {
    return this.#page.attempt(this.#room.setName(name).then(() => this.#connection.renamed(name)));
  }

  close(): void {
    this.#hand.close();
  }
}
