"""Starts bin/hubbub, or the binary that HUBBUB_BLACKBOX_BINARY names."""

import contextlib

import pytest
from support import Relay, Server, token

import hubbub


@pytest.fixture
async def start_server():
    async with contextlib.AsyncExitStack() as stack:

        async def start(*flags):
            server = await Server.start(*flags)
            stack.push_async_callback(server.kill)
            return server

        yield start


@pytest.fixture
async def server(start_server):
    return await start_server()


@pytest.fixture
async def relay(server):
    relay = await Relay.start(server)
    yield relay
    await relay.stop()


@pytest.fixture
async def connect(server):
    """Returns a function that connects a user. An ID that begins with bot: is a voice agent."""
    async with contextlib.AsyncExitStack() as stack:

        async def connect(user, room=None, *, url=server.url, role="speaker", **options):
            if user.startswith("bot:"):
                options.setdefault("audio", hubbub.AudioFormat())
            client = await stack.enter_async_context(hubbub.Client(url, token(user, role=role), **options))
            if room:
                await client.call("join", room=room)
            return client

        yield connect
