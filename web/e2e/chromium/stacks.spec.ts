import { writeFile } from "node:fs/promises";
import { extractExample, Program, readExample } from "../src/example.ts";
import { expect, test } from "../src/fixtures.ts";
import { expectToHearEachOther } from "../src/hearing.ts";
import { WeriftClient } from "../src/werift-client.ts";

test("the documented client for another WebRTC stack joins and is heard", async ({
  person,
  room,
  server,
  voices,
}, info) => {
  const ada = await person("Ada");
  await ada.enter(room);
  const werift = await WeriftClient.join(info.outputPath("join.mjs"), server.url, room, voices(1)[0]!);
  try {
    await expectToHearEachOther(ada, werift);
    await expect(ada.tile(werift)).toHaveAttribute("data-speaking", "true");
  } finally {
    await werift.leave();
  }
});

test("two users chat with the first example in the protocol docs", async ({ room, server }, info) => {
  const file = info.outputPath("chat.mjs");
  await extractExample("protocol/README.md", "A minimal client", file);
  const url = server.url.replace(/^http/, "ws");
  const ada = new Program(file, "Ada", room, url);
  await expect.poll(() => ada.output).toContain("In the room: Ada\n");
  const ben = new Program(file, "Ben", room, url);
  await expect.poll(() => ben.output).toContain("In the room: Ada, Ben\n");
  ben.type("hello");
  await expect.poll(() => ada.output).toContain("Ben has joined\nBen: hello\n");
  expect(await Promise.all([ada.end(), ben.end()])).toEqual([0, 0]);
});

test("the browser console example joins with audio", async ({ person }) => {
  const ada = await person("Ada");
  await ada.enter("tea");
  const ben = await person("Ben");
  await ben.open("tea");
  await ben.page.evaluate(`(async () => {${await readExample("protocol/media.md", "In a browser")}})()`);
  await expectToHearEachOther(ada, ben);
});

test.describe("with a dedicated server", () => {
  test.use({ serverOptions: {} });

  test("the reconnection example rejoins after a server crash", async ({ room, server }, info) => {
    const file = info.outputPath("stay.mjs");
    const before = `
      const [name, room, server] = process.argv.slice(2);
      const waiting = new Map();
      let socket, last = 0;
      const request = (method, params) => {
        socket.send(JSON.stringify({ jsonrpc: "2.0", id: ++last, method, params }));
        return new Promise((resolve) => waiting.set(last, resolve));
      };
      const receive = ({ data }) => {
        const { id, result } = JSON.parse(data);
        waiting.get(id)?.(result);
        if (result?.participant) console.log("in the room");
      };
      process.stdin.resume().on("end", () => socket.close(1000));`;
    await writeFile(
      file,
      `${before}\n${await readExample("protocol/reconnecting.md", "Resuming a session")}\nawait stay();`,
    );
    const ada = new Program(file, "Ada", room, server.url.replace(/^http/, "ws"));
    await expect.poll(() => ada.output).toBe("in the room\n");
    await server.kill();
    await server.start();
    await expect.poll(() => ada.output).toBe("in the room\nin the room\n");
    expect(await ada.end()).toBe(0);
  });
});
