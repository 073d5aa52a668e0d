import { useCallback, useEffect, useState } from "react";
import type { User, WhisperReceipt } from "../core/protocol.js";
import type { ReceivedWhisper } from "../messaging/whispers.js";
import { useStore } from "./provider.js";
import { useAction, useValue } from "./state.js";

/**
 * The last 1,000 text whispers that the user has received, oldest first. Whispers are acknowledged only while a
 * component with this hook is mounted, so use it where you show them.
 */
export function useWhispers(): readonly ReceivedWhisper[] {
  const store = useStore();
  useEffect(() => store.receiveWhispers(), [store]);
  return useValue(store.whisperLog);
}

/**
 * Sends text whispers, as `Client.whisper` does. `send` resolves to whether the recipient or the server has the message,
 * and otherwise sets `error`. `receipt` is that of the last one.
 */
export function useSendWhisper() {
  const store = useStore();
  const [receipt, setReceipt] = useState<WhisperReceipt>();
  const [error, run] = useAction();
  const send = useCallback(
    (recipient: string | User, text: string) =>
      run(async () => {
        setReceipt(undefined);
        setReceipt(await store.whisper(recipient, text));
      }),
    [store, run],
  );
  return { send, receipt, error };
}

/**
 * Voice whispers. From `press` until `release`, only the chosen recipients hear the user. Incoming ones play only while a
 * component with this hook is mounted.
 */
export function useVoiceWhispers() {
  const { voiceWhispers } = useStore();
  useEffect(() => voiceWhispers.hold(), [voiceWhispers]);
  const { setRecipients, press, release } = voiceWhispers;
  return { ...useValue(voiceWhispers), setRecipients, press, release };
}
