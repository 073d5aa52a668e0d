import type { Connect, Part, Participant } from "./call.ts";

/** Hubbub's Opus parameters for voice (`sfu/sdp/opus.go`), so that both calls carry the same audio. */
const OPUS = "useinbandfec=1;usedtx=1;maxaveragebitrate=32000";

/**
 * Connects the participant behind the link to each of the others with a plain RTCPeerConnection: one video encoding,
 * the browser's default codecs and no ICE restart. `address` is that of an empty page.
 */
export function directly(address: string): Connect {
  return async (participants) => {
    await Promise.all(participants.map(({ page }) => page.goto(address)));
    const linked = participants.find((participant) => participant.linked)!;
    for (const other of participants) if (other !== linked) await connectPair(linked, other);
  };
}

export async function connectPair(linked: Participant, other: Participant): Promise<void> {
  const tune = (sdp: string) => sdp.replaceAll("useinbandfec=1", OPUS);
  const part = ({ voice, camera, screen, watches }: Part): Part => ({ voice, camera, screen, watches });
  const offer = await linked.page.evaluate(describe, part(linked), undefined);
  // Without candidates, the other side learns only the link's address, as a peer-reflexive one.
  const anonymous = offer.replace(/^a=(candidate:|end-of-candidates).*\r\n/gm, "");
  const answer = await other.page.evaluate(describe, part(other), tune(anonymous));
  await linked.page.evaluate(
    (sdp) => window.instrument.connections.at(-1)!.setRemoteDescription({ type: "answer", sdp }),
    tune(answer.replace(/^a=candidate:\S+ \d+ tcp .*\r\n/gim, "")),
  );
  await linked.page.waitForFunction(() => window.instrument.connections.at(-1)!.connectionState === "connected");
}

/** Runs in the page: creates a connection that plays what it receives, and returns its offer or answer. */
async function describe({ voice, camera, screen, watches }: Part, offer: string | undefined): Promise<string> {
  const connection = new RTCPeerConnection({ bundlePolicy: "max-bundle" });
  connection.ontrack = ({ track }) => {
    const element = document.createElement(track.kind === "video" ? "video" : "audio");
    Object.assign(element, { autoplay: true, srcObject: new MediaStream([track]) });
    if (watches || track.kind === "audio") document.body.append(element);
  };
  if (offer) await connection.setRemoteDescription({ type: "offer", sdp: offer });

  // A browser that captures nothing binds its sockets differently, so a muted participant opens the microphone too.
  const devices = await navigator.mediaDevices.getUserMedia({ audio: true, video: Boolean(camera) });
  const video = screen ? await navigator.mediaDevices.getDisplayMedia() : devices;
  if (voice) connection.addTrack(devices.getAudioTracks()[0]!, devices);
  else if (!offer) connection.addTransceiver("audio", { direction: "recvonly" });
  const [track] = video.getVideoTracks();
  if (track) track.contentHint ||= screen ? "detail" : "motion";
  const sender = track && connection.addTrack(track, video);
  if (!track && !offer) connection.addTransceiver("video", { direction: "recvonly" });

  await connection.setLocalDescription();
  if (sender) {
    // The limits of the app's largest layers (`web/client/src/media/encodings.ts`).
    const parameters = sender.getParameters();
    const limit = screen === true ? 2_500_000 : screen ? 6_000_000 : 1_700_000;
    for (const encoding of parameters.encodings) encoding.maxBitrate = limit;
    await sender.setParameters(parameters);
  }
  while (connection.iceGatheringState !== "complete") await new Promise((resolve) => setTimeout(resolve, 20));
  return connection.localDescription!.sdp;
}
