// Joins a room with libdatachannel, and logs the audio packets. See docs/integrate/native-clients.md.
import datachannel from "node-datachannel";
import { WebSocket } from "ws";

const [url, room] = process.argv.slice(2);
const socket = new WebSocket(`${url}/v1/signal`, "hubbub.v1");
const waiting = {};
socket.on("message", (frame) => {
  const message = JSON.parse(frame);
  waiting[message.id]?.(message.result);
});
const call = (method, params) => {
  socket.send(JSON.stringify({ jsonrpc: "2.0", id: method, method, params }));
  return new Promise((resolve) => (waiting[method] = resolve));
};
await new Promise((resolve) => socket.on("open", resolve));
await call("connect", { name: "libdatachannel" });

const pc = new datachannel.PeerConnection("me", { iceServers: [], disableAutoNegotiation: true });
const microphone = new datachannel.Audio("microphone", "SendOnly");
microphone.addOpusCodec(111);
microphone.addSSRC(1, "me");
export const sending = pc.addTrack(microphone); // sending.sendMessageBinary sends an RTP packet of Opus
const slot = new datachannel.Audio("slot", "RecvOnly");
slot.addOpusCodec(111);
const receiving = pc.addTrack(slot);
receiving.onMessage((packet) => console.log("an RTP packet of", packet.length, "bytes"));
pc.setLocalDescription("offer");
while (pc.gatheringState() !== "complete") await new Promise((resolve) => setTimeout(resolve, 10));
const { answer } = await call("join", { room, offer: pc.localDescription().sdp });
pc.setRemoteDescription(answer, "answer");
