import * as Hubbub from "@hubbub/client/react";
import { createElement, useEffect, useState } from "react";
import { flushSync } from "react-dom";
import { createRoot } from "react-dom/client";
import type { Page, Screen } from "../../../e2e/model/page";
import { ids, screenOf } from "./room-page";

function useHooks() {
  const [wanted, want] = useState<{ name: string }>();
  const seat = Hubbub.useRoom(wanted?.name ?? "");
  useEffect(() => void (wanted && seat.join()), [wanted]);
  return {
    ...{
      want,
      seat,
      current: Hubbub.useCurrentRoom(),
      self: Hubbub.useLocalParticipant(),
      role: Hubbub.useRole().role,
    },
    ...{ participants: Hubbub.useParticipants(), calls: Hubbub.useCalls(), chat: Hubbub.useChat() },
    ...{ microphone: Hubbub.useMicrophone(), camera: Hubbub.useCamera(), share: Hubbub.useScreenShare() },
    ...{ whispers: Hubbub.useVoiceWhispers(), message: Hubbub.useSendWhisper(), rings: Hubbub.useRings() },
  };
}

/** What the last render has shown. A room counts only if `useRoom`, `useCalls` or `useRings` reports it. */
function rendered(hooks: ReturnType<typeof useHooks>): Screen {
  const { seat, current, self, participants, calls, whispers, rings } = hooks;
  const room = seat.room ?? rings.room ?? (calls.active?.room === current?.name ? current : undefined);
  const outgoing = calls.active?.state === "ringing" ? "outgoing" : undefined;
  const ringing = calls.incoming.length > 0 ? "incoming" : outgoing;
  const rung = rings.incoming.length > 0 || (rings.proposal !== undefined && rings.proposal.room === room?.name);
  if (!room) return { ...screenOf(undefined), ringing, rung };
  return {
    ...screenOf(room),
    names: participants.filter(({ id, state }) => id !== self?.id && state === "active").map(({ user }) => user),
    isListener: hooks.role === "listener",
    muted: !hooks.microphone.enabled,
    camera: hooks.camera.enabled,
    screen: hooks.share.enabled,
    whisperTo: whispers.held ? ids(whispers.audience) : undefined,
    ringing,
    rung,
  };
}

/** A page that never leaves the hooks. Its one component renders no elements. */
export function openReactPage(token: () => Promise<string>): Page {
  let hooks: ReturnType<typeof useHooks> | undefined;
  let draft: (() => Promise<unknown>) | undefined;
  const Component = () => void (hooks = useHooks());
  const container = Object.assign(new EventTarget(), { nodeType: 1, tagName: "DIV", ownerDocument: document });
  const root = createRoot(container as unknown as Element);
  const mount = () => {
    const props = { url: location.origin, token, followMoves: true };
    flushSync(() => root.render(createElement(Hubbub.HubbubProvider, props, createElement(Component))));
  };
  mount();
  return {
    screen: () => (hooks ? rendered(hooks) : { ...screenOf(undefined), closed: true }),
    join(name) {
      mount();
      flushSync(() => hooks?.want({ name }));
    },
    leave: () => hooks?.seat.leave(),
    call: (user, camera) => void hooks?.calls.call(user, camera ? "video" : "audio", { camera }),
    answer: (camera) => void (hooks?.calls.incoming[0] && hooks.calls.answer(hooks.calls.incoming[0], { camera })),
    hangUp: () => hooks?.calls.hangup(),
    ring: (user) => void hooks?.rings.ring(user),
    acceptRing() {
      const { proposal, incoming = [] } = hooks?.rings ?? {};
      if (proposal) void hooks?.rings.approve(proposal);
      else if (incoming[0]) void hooks?.rings.join(incoming[0]);
    },
    toggleMute: () => void hooks?.microphone.toggle(),
    toggleDeafen: () => hooks?.current?.setDeafened(!hooks.current.deafened),
    pushToTalk: (down) => void hooks?.microphone.setEnabled(down),
    toggleWhisperTarget: (user) => hooks?.whispers.setRecipients([user]),
    whisperKey: (down) => (down ? hooks?.whispers.press() : hooks?.whispers.release()),
    toggleCamera: () => void hooks?.camera.toggle(),
    toggleScreen: () => void hooks?.share.toggle(),
    type(text, user) {
      if (!hooks?.current) return undefined;
      const { chat, message, current } = hooks;
      draft = () => (user === undefined ? chat.send(text) : message.send(user, text));
      return user === undefined ? { room: current.name } : { user };
    },
    escape: () => (draft = undefined),
    send: () => void draft?.(),
    unmount() {
      flushSync(() => root.render(null));
      hooks = undefined;
    },
    mount,
  };
}
