import asyncio
import os
import re
import sys
from pathlib import Path

from support import event, hears, token, tone

GUIDE = Path(__file__).parents[2] / "docs/integrate/python.md"


async def test_the_guides_bot_greets_and_repeats(server, connect):
    (program,) = re.findall(r"```python\n(.*?)```", GUIDE.read_text(), re.DOTALL)
    host = await connect("host", "lobby")
    environment = os.environ | {"HUBBUB": server.url, "TOKEN": token("bot:parrot")}
    bot = await asyncio.create_subprocess_exec(sys.executable, "-c", program, env=environment)
    try:
        await event(host, "participant_joined")
        ada = await connect("bot:Ada", "lobby")
        assert (await event(ada, "chat"))["text"] == "Hello, Ada"
        await ada.send_audio(20 * (tone(700, 1) + tone(0, 2)))  # a busy machine can spoil a turn
        await hears(ada, 700)
    finally:
        bot.kill()
        await bot.wait()
