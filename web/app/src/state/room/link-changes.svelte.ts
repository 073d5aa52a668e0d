import type { Participant } from "@hubbub/client";
import type { Page } from "../app/page.svelte";
import { rememberReplaced } from "../app/replaced-keys";
import type { VoiceRoom } from "../app/voice-client";

/** A host's changes of an encrypted room's link. */
export class LinkChanges {
  /** Set while the dialog is open. It outlasts `person`, who could otherwise close it by leaving. */
  asking = $state.raw<{ readonly person?: Participant } | null>(null);

  readonly #page: Pick<Page, "keys" | "labels" | "language" | "toasts">;
  readonly #room: VoiceRoom;

  constructor(page: Pick<Page, "keys" | "labels" | "language" | "toasts">, room: VoiceRoom) {
    this.#page = page;
    this.#room = room;
  }

  /** Keeps the address and the stored key current. Returns the function that stops it. */
  subscribe(): () => void {
    const [{ keys, language, toasts }, room] = [this.#page, this.#room];
    // The key may have changed while joining.
    if (room.key !== undefined && room.key !== keys.of(room.name)) keys.replace(room.name, room.key);
    // Not the tab's key for this name, which may be that of another link.
    let current = room.key;
    return room.on("key", (key, by) => {
      if (current !== undefined && current !== key) void rememberReplaced(current);
      current = key;
      keys.replace(room.name, key);
      const t = language.t.changeLink;
      const host = [...room.participants.values()].find(({ user }) => user === by);
      toasts.show(
        by === room.self.user
          ? t.changedByYou
          : t.changedBy(host && this.#page.labels.label({ id: host.user, name: host.name })),
      );
    });
  }
}
