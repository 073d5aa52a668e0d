# Joins a room with aiortc, says say.wav and records heard.wav. See docs/integrate/native-clients.md.
import asyncio, json, sys
import websockets
from aiortc import RTCConfiguration, RTCPeerConnection, RTCSessionDescription
from aiortc.contrib.media import MediaPlayer, MediaRecorder

async def main(url, room):
    address = url.replace("http", "ws", 1) + "/v1/signal"
    async with websockets.connect(address, subprotocols=["hubbub.v1"]) as socket:
        async def call(method, **params):
            request = {"jsonrpc": "2.0", "id": method, "method": method, "params": params}
            await socket.send(json.dumps(request))
            while (message := json.loads(await socket.recv())).get("id") != method:
                pass
            return message["result"]

        await call("connect", name="aiortc")
        pc = RTCPeerConnection(RTCConfiguration(iceServers=[]))  # the default is Google's STUN server
        recorder = MediaRecorder("heard.wav")
        pc.on("track", recorder.addTrack)
        pc.addTransceiver(MediaPlayer("say.wav").audio, "sendonly")
        pc.addTransceiver("audio", "recvonly")
        await pc.setLocalDescription(await pc.createOffer())
        joined = await call("join", room=room, offer=pc.localDescription.sdp)
        await pc.setRemoteDescription(RTCSessionDescription(joined["answer"], "answer"))
        await recorder.start()
        await asyncio.sleep(10)
        await recorder.stop()
        await pc.close()

asyncio.run(main(*sys.argv[1:]))
