/** The SDP of a media WebSocket: see docs/protocol/websocket-voice.md. */
import type { Offer } from "../transport/connection.js";
import { LEVEL_ID, PAYLOAD_TYPE } from "./rtp.js";
import type { Input } from "./worklet-messages.js";

/** The SSRC of each source. */
export const SSRCS: Readonly<Record<Input, number>> = { microphone: 1, screen_audio: 2 };

/** The mids are those of a `Peer`, so that the slots keep theirs when the transport changes. */
export function writeOffer(connection: string, slots: number, music: boolean): Offer {
  const screenMid = String(slots + 1);
  const sections = [
    sending("0", "microphone", music),
    ...Array.from({ length: slots }, (_, index) => section(String(index + 1), ["a=recvonly"])),
    sending(screenMid, "screen_audio", true),
  ];
  const session = ["v=0", `a=websocket:${connection}`, `a=group:BUNDLE ${[...sections.keys()].join(" ")}`];
  return {
    offer: [...session, ...sections.flat(), ""].join("\r\n"),
    sources: { 0: "microphone", [screenMid]: "screen_audio" },
  };
}

function sending(mid: string, input: Input, music: boolean): string[] {
  return section(mid, ["a=sendonly", `a=ssrc:${SSRCS[input]}`, `a=fmtp:${PAYLOAD_TYPE} sprop-stereo=${music ? 1 : 0}`]);
}

function section(mid: string, attributes: string[]): string[] {
  return [
    `m=audio 9 RTP/AVP ${PAYLOAD_TYPE}`,
    `a=mid:${mid}`,
    `a=rtpmap:${PAYLOAD_TYPE} opus/48000/2`,
    `a=extmap:${LEVEL_ID} urn:ietf:params:rtp-hdrext:ssrc-audio-level`,
    ...attributes,
  ];
}

/** Returns the ticket, and the mid of each accepted slot by its SSRC. Throws if there is no ticket. */
export function readAnswer(answer: string): { ticket: string; slots: Map<number, string> } {
  const ticket = /^a=websocket-ticket:(\S+)/mu.exec(answer)?.[1];
  if (ticket === undefined) throw new Error("the SDP answer has no WebSocket ticket");
  const slots = new Map<number, string>();
  for (const media of answer.split(/^m=/mu)) {
    const mid = /^a=mid:(\S+)/mu.exec(media)?.[1];
    const ssrc = /^a=ssrc:(\d+)/mu.exec(media)?.[1];
    if (mid !== undefined && ssrc !== undefined) slots.set(Number(ssrc), mid);
  }
  return { ticket, slots };
}
