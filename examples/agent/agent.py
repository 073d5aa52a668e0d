"""A voice agent that repeats what it hears. It needs the package `websockets`."""
import asyncio, json, os, sys, websockets

URL = "ws" + os.environ["HUBBUB"][4:].rstrip("/") + "/v1/signal"
TOKEN, ROOM = os.environ["TOKEN"], os.getenv("ROOM", "lobby")


async def main(resume=""):
    async for socket in websockets.connect(URL):  # reconnects
        def send(method, **params):
            return socket.send(json.dumps({"jsonrpc": "2.0", "id": method, "method": method, "params": params}))
        heard = []  # frames of 20 ms: 16-bit mono PCM
        try:
            await send("connect", token=TOKEN, resume=resume)
            async for data in socket:
                if isinstance(data, bytes):
                    heard = heard[-1500:] + [data]
                    continue
                match json.loads(data):
                    case {"error": {"code": 503}}:  # try again
                        await socket.close(3000)
                    case {"error": {"message": problem}} | {"result": {"removed": problem}}:
                        sys.exit(problem)
                    case {"id": "connect", "result": {"resume": resume}}:
                        await send("open_audio", rate=16000)
                        await send("join", room=ROOM)
                    case {"method": "audio_dropped", "params": {"reason": reason}}:  # as after a host's mute
                        print("Not heard:", reason, file=sys.stderr)
                    case {"method": "speaking", "params": {"speaking": True}}:  # somebody interrupts
                        heard = heard[-10:]
                        await send("clear_audio")
                    case {"method": "speaking"}:
                        await socket.send(b"".join(heard))  # your answer goes here
                        heard = []
        except websockets.ConnectionClosed:
            if socket.close_code in (1003, 4001, 4003, 4010):
                sys.exit(socket.close_reason)
        await asyncio.sleep(1)


asyncio.run(main())
