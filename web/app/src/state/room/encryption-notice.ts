import type { EncryptionStatus } from "@hubbub/client";
import { describeEncryptionProblem } from "../../text/encryption-problem";
import { isGroupCode } from "../../text/verification-code";
import type { Page } from "../app/page.svelte";

/** Returns a listener that notifies the user when a call stops or starts being encrypted, and when it has a new code. */
export function reportCallEncryption(
  { language, toasts }: Page,
  announce: (sentence: string) => void,
  peerName: () => string | undefined,
): (status: EncryptionStatus) => void {
  let lastCode: string | undefined;
  /** The notice about the unencrypted call, from then until it is encrypted. */
  let notice: string | undefined;
  return (status) => {
    const t = language.t.encryption;
    const { state, code } = status;
    if (state === "off" && notice === undefined) {
      notice = t.sentences(t.callIsOff, describeEncryptionProblem(t, status, peerName()));
      toasts.show(notice);
    }
    if (state !== "off" && notice !== undefined) toasts.withdraw(notice);
    if (code === undefined || code === lastCode) return;
    // A group call's code changes with every join, which its participants see.
    const isRoutine = isGroupCode(code) && notice === undefined && (lastCode === undefined || isGroupCode(lastCode));
    if (isRoutine) return void (lastCode = code);
    if (notice !== undefined) toasts.show(t.callIsOn);
    else if (lastCode !== undefined) toasts.show(t.codeChanged);
    announce(`${t.state.on}. ${t.codeIs([...code].join(" "))}`);
    [lastCode, notice] = [code, undefined];
  };
}
