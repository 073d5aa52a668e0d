import type { Ring } from "@hubbub/client";
import { Ringtone } from "../audio/ringtone";
import { ringWords } from "../i18n/ring-words";
import type { Page } from "../state/app/page.svelte";
import { CallNotification } from "../state/room/call-notification";
import { describeRing } from "./ring-text";

/** Rings and notifies as for a call: not in quiet hours, and in one tab. Returns the function that stops it. */
export function alertOf(ring: Ring, groupChat: string | undefined, { labels, language, quiet }: Page): () => void {
  if (!quiet.shouldRing(ring.from.id)) return () => {};
  const { call } = language.t;
  const ringtone = new Ringtone();
  const notification = new CallNotification("ring");
  const title = labels.loaded([ring.from.id]).then(() => call.isCalling(labels.label(ring.from)));
  ringtone.start("incoming");
  void notification
    .show(title, describeRing(ring, groupChat, ringWords(language.locale), call), ring.id)
    .then((isMine) => {
      if (!isMine) ringtone.stop();
    });
  return () => {
    ringtone.stop();
    notification.close();
  };
}
