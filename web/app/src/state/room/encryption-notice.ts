import type { EncryptionStatus } from "@hubbub/client";
import type { Page } from "../app/page.svelte";

/** Returns a listener that tells the user when a call is not encrypted and when it has a new code. */
export function reportCallEncryption(
  { language, toasts }: Page,
  announce: (sentence: string) => void,
): (status: EncryptionStatus) => void {
  let lastCode: string | undefined;
  return ({ state, code }) => {
    const t = language.t.encryption;
    if (state === "off") toasts.show(t.state.off);
    if (code === undefined || code === lastCode) return;
    if (lastCode !== undefined) toasts.show(t.codeChanged);
    announce(`${t.state.on}. ${t.codeIs([...code].join(" "))}`);
    lastCode = code;
  };
}
