import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { serverMenu } from "../src/server-menu.ts";
import { expect, test } from "./dom/fixtures.ts";
import { House } from "./dom/house.ts";

test.override({
  // eslint-disable-next-line no-empty-pattern -- Vitest reads the fixtures from this pattern
  serverOptions: async ({}, use) => {
    const s3 = createServer((socket) => socket.destroy()).listen(0, "127.0.0.1");
    await once(s3, "listening");
    const { port } = s3.address() as AddressInfo;
    await use({ flags: [`--files=s3+http://key:secret@127.0.0.1:${port}/files?region=here`] });
    s3.close();
  },
});

test("the overview reports an S3 outage", async ({ person, server }) => {
  const ada = person("Ada");
  await new House(server).settle(ada);
  await serverMenu(ada, "admin");
  await ada.get("admin-overview").click();
  await expect(ada.get("admin-alarms")).toHaveText("S3 is unreachable. Files can’t be uploaded or opened.");
});
