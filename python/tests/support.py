"""A real server, a relay that breaks connections, and ways to wait for events and audio."""

import asyncio
import base64
import contextlib
import hmac
import json
import os
import re
import time
from pathlib import Path
from urllib.parse import urlsplit

import numpy as np

import hubbub

BINARY = os.getenv("HUBBUB_BLACKBOX_BINARY") or Path(__file__).parents[2] / "bin/hubbub"
KEY = "0123456789abcdef" * 4
TIMEOUT_SECONDS = 60
RATE = 16000


def token(user, *, role="speaker", lifetime=3600):
    def encode(data):
        return base64.urlsafe_b64encode(data).rstrip(b"=")

    grants = {"room": "*", "role": role, "call": True, "whisper": "any", "agent": user.startswith("bot:")}
    now = int(time.time())
    claims = {"sub": user, "name": user.removeprefix("bot:"), "iat": now, "exp": now + lifetime, "hubbub": grants}
    parts = [{"alg": "HS256", "kid": "test"}, claims]
    signed = b".".join(encode(json.dumps(part).encode()) for part in parts)
    return (signed + b"." + encode(hmac.digest(KEY.encode(), signed, "sha256"))).decode()


class Server:
    @classmethod
    async def start(cls, *flags):
        server = cls()
        server.process = await asyncio.create_subprocess_exec(
            BINARY,
            "serve",
            "--data=memory",
            "--listen=127.0.0.1:0",
            "--admin-listen=127.0.0.1:0",
            "--media-ip=127.0.0.1",
            "--media-port=0",
            "--link-previews=off",
            f"--api-key=test:{KEY}",
            *flags,
            stdout=asyncio.subprocess.PIPE,
        )
        async with asyncio.timeout(TIMEOUT_SECONDS):
            async for line in server.process.stdout:
                if found := re.search(r"http://[\d.:]+", line.decode()):
                    server.url = found[0]
                    return server
        raise AssertionError("the server has ended before it was ready")

    async def kill(self):
        with contextlib.suppress(ProcessLookupError):
            self.process.kill()
        await self.process.wait()


class Relay:
    """Forwards TCP connections to `target`, like a load balancer. With None, it refuses them."""

    @classmethod
    async def start(cls, target):
        relay = cls()
        relay.target = target
        relay.writers = []
        relay.listener = await asyncio.start_server(relay.forward, "127.0.0.1", 0)
        relay.url = f"http://127.0.0.1:{relay.listener.sockets[0].getsockname()[1]}"
        return relay

    async def forward(self, reader, writer):
        self.writers.append(writer)
        with contextlib.closing(writer), contextlib.suppress(OSError):
            if self.target:
                address = urlsplit(self.target.url)
                server_reader, server_writer = await asyncio.open_connection(address.hostname, address.port)
                await asyncio.gather(copy(reader, server_writer), copy(server_reader, writer))

    def cut(self):
        for writer in self.writers:
            writer.transport.abort()

    async def stop(self):
        self.listener.close()
        self.cut()


async def copy(reader, writer):
    with contextlib.closing(writer), contextlib.suppress(OSError):
        while data := await reader.read(65536):
            writer.write(data)
            await writer.drain()


async def event(client, name, matches=lambda _: True):
    """Reads up to an event, and returns its parameters."""
    async with asyncio.timeout(TIMEOUT_SECONDS):
        async for item in client:
            if isinstance(item, hubbub.Event) and item.name == name and matches(item.params):
                return item.params
    raise AssertionError(f"the client was closed before {name}")


def tone(frequency, seconds, rate=RATE):
    samples = 8000 * np.sin(2 * np.pi * frequency * np.arange(int(seconds * rate)) / rate)
    return samples.astype("<i2").tobytes()


def pitch(pcm, rate=RATE):
    """Returns the strongest frequency, or 0 for silence. 20 ms resolve it to 50 Hz."""
    samples = np.frombuffer(pcm, "<i2").astype(float)
    if np.abs(samples).max() < 1000:
        return 0
    return round(np.abs(np.fft.rfft(samples)).argmax() * rate / len(samples))


async def hears(client, frequency):
    """Reads up to a frame with a tone, and returns that frame."""
    async with asyncio.timeout(TIMEOUT_SECONDS):
        async for item in client:
            if isinstance(item, hubbub.Audio) and pitch(item.pcm) == frequency:
                return item
    raise AssertionError(f"the client was closed before it heard {frequency} Hz")
