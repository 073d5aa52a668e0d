import asyncio
import base64
import socket
from importlib.metadata import version
from pathlib import Path

import pytest
from support import TIMEOUT_SECONDS, Relay, event, hears, token, tone

import hubbub
from hubbub.connection import signaling_url


def users(client):
    return sorted(participant["user"] for participant in client.room.participants.values())


def test_the_version_is_the_servers():
    server = (Path(__file__).parents[2] / "cmd/hubbub/version.txt").read_text().strip()
    assert version("hubbub") == server.removeprefix("v").replace("-dev", ".dev0").replace("-rc.", "rc")


@pytest.mark.parametrize(
    ("given", "wanted"),
    [
        ("http://127.0.0.1:8080", "ws://127.0.0.1:8080/v1/signal"),
        (" HTTPS://example.org/\n", "wss://example.org/v1/signal"),
        ("wss://example.org/v1/signal", "wss://example.org/v1/signal"),
    ],
)
def test_urls(given, wanted):
    assert signaling_url(given) == wanted


@pytest.mark.parametrize("given", ["", "example.org", "localhost:8080", "ftp://example.org"])
def test_a_url_needs_a_scheme(given):
    with pytest.raises(ValueError, match="must begin with http"):
        hubbub.Client(given)


async def test_chat_and_participants(connect):
    ada = await connect("ada", "tea")
    ben = await connect("ben", "tea")
    await ben.call("chat", text="你好")
    assert (await event(ada, "chat"))["text"] == "你好"
    assert users(ada) == users(ben) == ["ada", "ben"]

    await ben.close()
    assert (await event(ada, "participant_left"))["reason"] == "left"
    assert users(ada) == ["ada"]
    assert [item.name async for item in ben][:1] == ["connected"]
    with pytest.raises(hubbub.SessionEndedError, match="closed"):
        await ben.call("ping")


async def test_refusals_have_types(server, connect):
    ada = await connect("ada", "tea")
    for error, method, params in [
        (hubbub.InvalidRequestError, "no_such_method", {}),
        (hubbub.InvalidRequestError, "chat", {"text": 7}),
        (hubbub.InvalidRequestError, "chat", {"text": "x" * 200_000}),
        (hubbub.ConflictError, "join", {"room": "garden"}),
        (hubbub.ForbiddenError, "lock", {"locked": True}),
        (hubbub.NotFoundError, "hangup", {"call": "none"}),
    ]:
        with pytest.raises(error, match=f"^{method}: ."):
            await ada.call(method, **params)
    with pytest.raises(hubbub.RequestError) as refusal:
        await ada.call("call", to="nobody", media="audio")
    assert (refusal.value.code, refusal.value.reason) == (480, "offline")
    with pytest.raises(hubbub.UnauthorizedError):
        await hubbub.Client(server.url, "wrong").connect()
    with pytest.raises(hubbub.ForbiddenError, match="open_audio"):
        await hubbub.Client(server.url, token("ben"), audio=hubbub.AudioFormat()).connect()
    with pytest.raises(hubbub.HubbubError, match="async with"):
        await hubbub.Client(server.url).call("ping")


async def test_a_token_may_come_from_a_file(server):
    async with hubbub.Client(server.url, token("ada") + "\r\n") as ada:
        assert ada.session["user"]["id"] == "ada"
    with pytest.raises(ValueError, match="empty"):
        hubbub.Client(server.url, "")


async def test_an_unreachable_server_is_named(relay):
    relay.target = None
    with pytest.raises(hubbub.ConnectionLostError, match=r"cannot connect to ws://127\.0\.0\.1"):
        await hubbub.Client(relay.url, token("ada")).connect()


async def test_audio_arrives_mixed_and_separately(connect):
    speaker = await connect("bot:speaker", "tea", audio=hubbub.AudioFormat(send_rate=24000))
    mixed = await connect("bot:mixed", "tea")
    separate = await connect("bot:separate", "tea", audio=hubbub.AudioFormat(separate=True))
    await speaker.send_audio(tone(700, 60, rate=24000))
    assert (await hears(mixed, 700)).csrc is None
    assert (await hears(separate, 700)).csrc == speaker.room.own["csrc"]
    assert (await speaker.call("clear_audio"))["cleared"] > 0


async def test_a_lost_connection_keeps_the_participant_and_reports_what_changed(server, relay, connect):
    agent = await connect("bot:agent", "tea", url=relay.url)
    own_id = agent.room.own_id
    ada = await connect("ada", "tea")
    await event(agent, "participant_joined")

    relay.target = None
    relay.cut()
    await event(agent, "disconnected")
    waiting = asyncio.create_task(agent.call("chat", text="back"))
    await ada.close()
    listener = await connect("bot:listener", "tea")
    relay.target = server

    assert (await event(agent, "connected"))["resumed"]
    assert (await event(agent, "participant_left"))["user"] == "ada"
    assert (await event(agent, "participant_joined"))["participant"]["user"] == "bot:listener"
    assert agent.room.own_id == own_id
    await waiting
    assert (await event(listener, "chat"))["text"] == "back"
    await agent.send_audio(tone(400, 60))
    await hears(listener, 400)


async def test_a_refused_return_is_a_departure(start_server, server, relay, connect):
    agent = await connect("bot:agent", "tea", url=relay.url)
    own_id = agent.room.own_id
    restarted = await start_server()
    host = await connect("ada", "tea", url=restarted.url, role="host")
    await host.call("lock", locked=True)
    relay.target = restarted
    await server.kill()
    departure = await event(agent, "participant_left")
    assert (departure["id"], departure["reason"]) == (own_id, "refused")
    assert agent.room is None


async def test_leaving_during_an_outage_holds(server, relay, connect):
    agent = await connect("bot:agent", "tea", url=relay.url)
    relay.target = None
    relay.cut()
    await event(agent, "disconnected")
    leaving = asyncio.create_task(agent.call("leave"))
    relay.target = server
    await leaving
    assert agent.room is None
    await agent.send_audio(tone(400, 1))
    assert (await event(agent, "audio_dropped"))["reason"] == "not_in_room"


async def test_a_mute_survives_a_restart(start_server, server, relay, connect):
    agent = await connect("bot:agent", "tea", url=relay.url)
    await agent.call("update", muted=True)
    await event(agent, "participant_updated")
    relay.target = await start_server()
    await server.kill()
    await event(agent, "disconnected")
    await event(agent, "connected")
    assert agent.room.own["muted"]


@pytest.mark.parametrize("is_away", [False, True])
async def test_a_removal_ends_the_session(server, relay, connect, is_away):
    host = await connect("ada", "tea", role="host")
    agent = await connect("bot:agent", "tea", url=relay.url)
    if is_away:
        relay.target = None
        relay.cut()
    await host.call("moderate", user="bot:agent", action="remove")
    relay.target = server
    with pytest.raises(hubbub.SessionEndedError) as ended:
        await event(agent, "nothing")
    assert ended.value.close_code == 4003
    assert agent.room is None


async def test_a_long_outage_ends_the_session(relay, connect):
    ada = await connect("ada", url=relay.url, max_outage=0.1)
    relay.target = None
    relay.cut()
    await event(ada, "disconnected")
    with pytest.raises(hubbub.SessionEndedError, match="no connection"):
        await ada.call("ping")


async def test_a_skipped_version_refreshes_the_room(connect):
    ada = await connect("ada", "tea")
    ada.room.version -= 1
    await connect("ben", "tea")
    assert (await event(ada, "participant_joined"))["participant"]["user"] == "ben"
    assert users(ada) == ["ada", "ben"]


async def test_a_token_function_renews_the_session(server):
    lifetimes = [24, None, 3600]  # the server warns an eighth ahead

    async def fresh_token():
        lifetime = lifetimes.pop(0)
        if lifetime is None:
            raise OSError("the backend is down")
        return token("ada", lifetime=lifetime)

    async with hubbub.Client(server.url, fresh_token) as ada, asyncio.timeout(TIMEOUT_SECONDS):
        expires = ada.session["expires"]
        while ada.session["expires"] == expires:
            await ada.call("ping")
            await asyncio.sleep(0.1)
        assert ada.session["expires"] > expires + 3_000_000


def free_address():
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return f"127.0.0.1:{listener.getsockname()[1]}"


async def test_a_drain_moves_the_session_without_a_disconnect(start_server, connect):
    key = "--cluster-key=" + base64.b64encode(bytes(range(32))).decode()
    seed = free_address()
    first = await start_server(key, "--node=first", f"--cluster-listen={seed}")
    second = await start_server(key, "--node=second", f"--cluster-listen={free_address()}", f"--cluster-join={seed}")
    relay = await Relay.start(first)
    agent = await connect("bot:agent", "tea", url=relay.url)
    own_id = agent.room.own_id
    listener = await connect("bot:listener", "tea", url=second.url)
    await event(agent, "participant_joined")

    relay.target = second
    first.process.terminate()
    async with asyncio.timeout(TIMEOUT_SECONDS):
        assert await first.process.wait() == 0
        await agent.call("chat", text="moved")
        await agent.send_audio(tone(400, 60))
    await hears(listener, 400)
    assert (agent.session["node"], agent.room.own_id) == ("second", own_id)
    await agent.close()
    assert "disconnected" not in [item.name async for item in agent if isinstance(item, hubbub.Event)]
    await relay.stop()
