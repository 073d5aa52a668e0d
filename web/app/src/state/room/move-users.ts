import { HubbubError, type Participant } from "@hubbub/client";
import { moveWords } from "../../i18n/move-words";
import type { Page } from "../app/page.svelte";
import type { VoiceClient } from "../app/voice-client";

/** Maps a join error to the reason why a user could not be moved. */
function moveFailureReason({
  code,
  data,
}: {
  readonly code: number;
  readonly data: { readonly banned?: unknown; readonly locked?: unknown; readonly encryption?: unknown };
}): keyof ReturnType<typeof moveWords>["why"] {
  if (data.encryption) return "encrypted";
  if (data.banned) return "banned";
  if (data.locked) return "locked";
  switch (code) {
    case 403:
      return "forbidden";
    case 404:
      return "gone";
    case 409:
      return "old";
    case 507:
      return "full";
    default:
      return "other";
  }
}

/** Moves `users`, or by default everyone else, to another room, and reports the outcome in toasts. */
export async function moveUsers(
  page: Page,
  client: VoiceClient,
  people: readonly Participant[],
  room: string,
  users?: readonly string[],
): Promise<void> {
  const nameOf = (user: string) => people.find((person) => person.user === user)?.name ?? "";
  const { labels, language, titles, toasts } = page;
  const t = moveWords(language.locale);
  try {
    const { moved, away, stayed } = await client.move(room, users && { users });
    const gone = [...moved, ...away].map((user) => labels.label(user));
    if (gone.length > 0)
      toasts.show(t.gone(gone.length > 3 ? t.people(gone.length) : language.list(gone), titles.of(room), gone.length));
    for (const { user, error } of stayed.slice(0, 2))
      toasts.show(
        t.stayed(labels.label({ ...user, name: user.name || nameOf(user.id) }), t.why[moveFailureReason(error)]),
      );
    if (gone.length + stayed.length === 0) toasts.show(t.nobody);
  } catch (error) {
    if (!(error instanceof HubbubError) || error.isConnectionLoss) return; // the banner reports it
    toasts.show(
      error.code === 429 ? language.t.room.rateLimited : t.notThere(titles.of(room), t.why[moveFailureReason(error)]),
    );
  }
}
