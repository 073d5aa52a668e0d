# Joins a room with GStreamer, sends a tone and plays the room. See docs/integrate/native-clients.md.
import asyncio, json, sys
import gi, websockets
for part in ("Gst", "GstWebRTC", "GstSdp"):
    gi.require_version(part, "1.0")
from gi.repository import Gst, GstSdp, GstWebRTC

OPUS = ("application/x-rtp,media=audio,encoding-name=OPUS,clock-rate=48000,payload=111,"
        "encoding-params=(string)2")
TONE = f"audiotestsrc is-live=true ! opusenc ! rtpopuspay pt=111 ! {OPUS}"
PLAYBACK = "rtpopusdepay ! opusdec ! audioconvert ! autoaudiosink"

async def main(url, room):
    Gst.init(None)
    pipe = Gst.parse_launch(f"webrtcbin name=rtc bundle-policy=max-bundle  {TONE} ! rtc.")
    rtc, loop = pipe.get_by_name("rtc"), asyncio.get_running_loop()
    Direction = GstWebRTC.WebRTCRTPTransceiverDirection
    rtc.emit("get-transceiver", 0).set_property("direction", Direction.SENDONLY)
    rtc.emit("add-transceiver", Direction.RECVONLY, Gst.Caps.from_string(OPUS))

    def play(_, pad):
        sink = Gst.parse_bin_from_description(PLAYBACK, True)
        pipe.add(sink)
        sink.sync_state_with_parent()
        pad.link(sink.get_static_pad("sink"))
    rtc.connect("pad-added", play)

    async def emit(action, argument):
        done = loop.create_future()
        def finish(promise, *_):
            loop.call_soon_threadsafe(done.set_result, promise.get_reply())
        rtc.emit(action, argument, Gst.Promise.new_with_change_func(finish))
        return await done

    address = url.replace("http", "ws", 1) + "/v1/signal"
    async with websockets.connect(address, subprotocols=["hubbub.v1"]) as socket:
        async def call(method, **params):
            request = {"jsonrpc": "2.0", "id": method, "method": method, "params": params}
            await socket.send(json.dumps(request))
            while (message := json.loads(await socket.recv())).get("id") != method:
                pass
            return message["result"]

        await call("connect", name="GStreamer")
        pipe.set_state(Gst.State.PLAYING)
        reply = await emit("create-offer", None)
        offer = reply.get_value("offer")
        await emit("set-local-description", offer)
        joined = await call("join", room=room, offer=offer.sdp.as_text())
        sdp = GstSdp.SDPMessage.new_from_text(joined["answer"])[1]
        answer = GstWebRTC.WebRTCSessionDescription.new(GstWebRTC.WebRTCSDPType.ANSWER, sdp)
        await emit("set-remote-description", answer)
        async for _ in socket:
            pass

asyncio.run(main(*sys.argv[1:]))
