import type { DOMWindow } from "jsdom";
import { FakeDevices, FakeMediaStream, FakeReceiver, FakeSender } from "../../../client/test/fakes/browser.ts";
import { ModelConnection } from "../../model/media.ts";

class SilentNode {
  connect(): void {}
  disconnect(): void {}
}

/** An audio context that never starts, so that the app plays and measures nothing. */
class SuspendedContext extends EventTarget {
  readonly state = "suspended";
  readonly resume = () => new Promise(() => {});
  readonly suspend = () => Promise.resolve();
  readonly close = () => Promise.resolve();
}

/** Adds capture devices and WebRTC. The real server accepts the offers, but no packet is sent or played. */
export function installDevices(window: DOMWindow, mediaDevices: FakeDevices, blocksWebRTC: () => boolean): void {
  class Connection extends ModelConnection {
    constructor() {
      super((work) => window.setTimeout(work), blocksWebRTC);
    }
  }
  Object.assign(window, {
    isSecureContext: true,
    MediaStream: FakeMediaStream,
    RTCPeerConnection: Connection,
    RTCRtpReceiver: FakeReceiver,
    RTCRtpSender: FakeSender,
    AudioContext: SuspendedContext,
    AnalyserNode: SilentNode,
    MediaStreamAudioSourceNode: SilentNode,
  });
  Object.assign(window.HTMLMediaElement.prototype, { play: () => Promise.resolve(), pause: () => {} });
  Object.assign(window.navigator, {
    mediaDevices,
    permissions: { query: () => Promise.resolve(Object.assign(new EventTarget(), { state: "granted" })) },
  });
}
