import { expect, it } from "vitest";
import { announceMusic, requestStereo, limitTo } from "../src/media/opus.js";

const lines = (...all: string[]) => all.map((line) => `${line}\r\n`).join("");
const offer = lines(
  "v=0",
  "m=audio 9 UDP/TLS/RTP/SAVPF 111 63",
  "a=mid:0",
  "a=sendonly",
  "a=rtpmap:111 opus/48000/2",
  "a=fmtp:111 minptime=10;useinbandfec=1",
  "m=audio 9 UDP/TLS/RTP/SAVPF 111 63",
  "a=mid:1",
  "a=recvonly",
  "a=rtpmap:111 opus/48000/2",
  "a=fmtp:111 minptime=10;useinbandfec=1",
  "a=rtpmap:63 red/48000/2",
  "a=fmtp:63 111/111",
  "m=audio 9 UDP/TLS/RTP/SAVPF 109",
  "a=mid:2",
  "a=recvonly",
  "a=rtpmap:109 opus/48000/2",
  "m=video 9 UDP/TLS/RTP/SAVPF 96",
  "a=mid:3",
  "a=recvonly",
  "a=rtpmap:96 VP8/90000",
);
const changes = (before: string, after: string) =>
  after.split("\r\n").filter((line) => !before.split("\r\n").includes(line));

it("requests stereo once on receiving m-lines", () => {
  const requested = requestStereo(offer);
  expect(changes(offer, requested)).toEqual(["a=fmtp:111 minptime=10;useinbandfec=1;stereo=1", "a=fmtp:109 stereo=1"]);
  expect(requestStereo(requested)).toBe(requested);
});

it("announces music on the m-lines that have it", () => {
  const announced = announceMusic(offer, ["0"]);
  expect(changes(offer, announced)).toEqual(["a=fmtp:111 minptime=10;useinbandfec=1;sprop-stereo=1"]);
  expect(announceMusic(announced, ["0"])).toBe(announced);
  expect(announceMusic(offer, [])).toBe(offer);
});

it.each([
  [16, 16, 16, true],
  [32, 32, 32, false],
  [64, 32, 64, false],
  [256, 32, 256, false],
])("caps the send bitrate at %i kbit/s: %i for speech, %i for music", (quality, voice, music, long) => {
  const sent = (stereo: number, rate: number, ptime = "") =>
    lines(
      "m=audio 9 UDP/TLS/RTP/SAVPF 111",
      "a=recvonly",
      `a=fmtp:111 minptime=10;stereo=${stereo};sprop-stereo=0;maxaveragebitrate=${rate}000`,
    ) + ptime;
  const received = lines(
    "m=audio 9 UDP/TLS/RTP/SAVPF 111",
    "a=sendonly",
    "a=fmtp:111 stereo=0;sprop-stereo=1;maxaveragebitrate=32000",
  );
  const ptime = long ? lines("a=ptime:60") : "";
  const limited = limitTo(quality, sent(0, 32) + sent(1, 128) + received);
  expect(limited).toBe(sent(0, voice, ptime) + sent(1, music, ptime) + received);
  expect(limitTo(128, limited)).toBe(sent(0, 32) + sent(1, 128) + received);
});
