import { randomBytes, randomInt } from "node:crypto";
import { expectToHear, expectToHearEachOther } from "../src/hearing.ts";
import { expectToSee } from "../src/seeing.ts";
import { expect, test as base } from "../src/fixtures.ts";
import { newRoomKey } from "../src/room-key.ts";
import { Server } from "../src/server.ts";

/** Cluster nodes by name. Their participants must leave before the test ends. */
const test = base.extend<{ nodes: Map<string, Server> }>({
  nodes: async ({}, use) => {
    const key = randomBytes(32).toString("base64");
    // The first node's address must be known before it starts, so the nodes use an otherwise unused loopback subnet.
    const network = `127.${randomInt(16, 216)}.${randomInt(256)}`;
    const nodes = new Map<string, Server>();
    for (let i = 0; i < 3; i++) {
      const flags = [
        `--cluster-listen=${network}.${i + 1}:20900`,
        ...(i === 0 ? [] : [`--cluster-join=${network}.1:20900`]),
      ];
      const name = `node${i}`;
      nodes.set(name, await Server.start({ flags: [`--node=${name}`, `--cluster-key=${key}`, ...flags] }));
    }
    for (const { adminPort } of nodes.values()) {
      await expect.poll(async () => (await fetch(`http://127.0.0.1:${adminPort}/readyz`)).status).toBe(200);
    }
    await use(nodes);
    await Promise.all([...nodes.values()].map((node) => node.stop()));
  },
});

/** The room's owner node as seen by another node, or undefined while it has none. */
async function ownerOf(room: string, { adminPort }: Server): Promise<string | undefined> {
  const { rooms } = (await (await fetch(`http://127.0.0.1:${adminPort}/debug/cluster`)).json()) as {
    rooms: Record<string, { owner: string }>;
  };
  return rooms[room]?.owner;
}

for (const encrypted of [false, true])
  test(`participants on three nodes see and hear each other, also after owner node failover${encrypted ? ", end-to-end encrypted" : ""}`, async ({
    nodes,
    sdkPerson,
    room,
  }) => {
    const keyed = encrypted ? { key: newRoomKey() } : {};
    const opener = await sdkPerson("Opener", { server: nodes.get("node0")! });
    await opener.talk(false);
    await opener.join(room, { slots: 0, ...keyed });
    const owner = (await ownerOf(room, nodes.get("node0")!))!;
    const [here, there] = [...nodes].filter(([name]) => name !== owner).map(([, node]) => node) as [Server, Server];
    const [ada, ben, cleo] = [
      await sdkPerson("Ada", { server: here }),
      await sdkPerson("Ben", { server: there }),
      await sdkPerson("Cleo", { server: nodes.get(owner)! }),
    ];
    for (const someone of [ada, ben]) {
      await someone.join(room, { slots: 2, video: 3, ...keyed });
      await someone.camera(true);
    }
    await Promise.all([expectToSee(ada, [ben.picture]), expectToSee(ben, [ada.picture])]);
    await expectToHear(ada, [ben.tone]);
    await cleo.talk(false);
    await cleo.join(room, { slots: 2, video: 3, ...keyed });
    await cleo.shareScreen();
    await Promise.all([
      expectToSee(cleo, [ada.picture, ben.picture]),
      expectToSee(ada, [ben.picture, cleo.screenPicture]),
    ]);
    for (const someone of [cleo, opener]) await someone.page.close();
    await expectToSee(ada, [ben.picture]);

    await nodes.get(owner)!.kill();
    const survivors = [...nodes.keys()].filter((name) => name !== owner);
    await expect
      .poll(async () => survivors.includes((await ownerOf(room, here)) ?? ""), {
        message: "another node owns the room",
      })
      .toBe(true);
    await Promise.all([expectToSee(ada, [ben.picture]), expectToSee(ben, [ada.picture])]);
    await expectToHearEachOther(ada, ben);
    for (const someone of [ada, ben]) await someone.page.close();
  });
