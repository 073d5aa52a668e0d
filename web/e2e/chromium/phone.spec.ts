import { createSocket } from "node:dgram";
import { once } from "node:events";
import { expectAccessible } from "../src/accessible.ts";
import { expect, test } from "../src/fixtures.ts";
import { ask, House } from "../src/house.ts";

// Each test has a trunk on which every number is busy.
test.use({
  serverOptions: async ({}, use) => {
    const trunk = createSocket("udp4", (message, from) => {
      const request = message.toString();
      const headers = request.split("\r\n").filter((line) => /^(Via|From|To|Call-ID|CSeq):/.test(line));
      if (request.startsWith("INVITE"))
        trunk.send(
          ["SIP/2.0 486 Busy Here", ...headers, "Content-Length: 0", "", ""].join("\r\n"),
          from.port,
          from.address,
        );
    });
    await once(trunk.bind(0, "127.0.0.1"), "listening");
    await use({
      flags: [
        `--sip-trunk=sip:127.0.0.1:${trunk.address().port}`,
        "--sip-listen=127.0.0.1:0",
        "--sip-number=+1 555 0199",
        "--sip-dial-prefix=+1555",
      ],
    });
    trunk.close();
  },
});

test("a host switches dial-in on and calls a phone, and invitations have the PIN", async ({ person, server, room }) => {
  const [ada, ben] = [await person("Ada", { viewport: { width: 1280, height: 800 } }), await person("Ben")];
  await new House(server).settle(ada);
  await ask(ada.page, [["make_room", { name: room, enter: "link" }]]);
  await ada.page.goto(`${server.url}/r/${room}`);
  await ada.get("join-voice").click();
  await ada.expectConnected();
  await ben.enter(room);
  await ada.get("copy-link").click();
  await ada.get("dial-in-switch").check();
  await expect(ada.get("dial-in-pin")).toHaveText(/^\d{3} \d{3} \d{4}#$/);
  const pin = (await ada.get("dial-in-pin").textContent()) ?? "";

  await ada.get("phone-number").fill("+1 900 555 0100");
  await ada.page.keyboard.press("Enter");
  await expect(ada.get("dial-in")).toContainText("only calls numbers that start with +1555");
  await ada.get("phone-number").fill("+1 555 010 1234");
  await ada.get("phone-call").click();
  await expect(ada.get("phone-status")).toHaveText("+15550101234 Busy");
  await expectAccessible(ada.page);

  await ben.get("copy-link").click();
  await expect(ben.get("dial-in-pin")).toHaveText(pin);
  await expect(ben.page.getByRole("link", { name: "+1 555 0199" })).toHaveAttribute(
    "href",
    `tel:+15550199,,${pin.replace(/\D/g, "")}%23`,
  );
  await expect(ben.get("dial-in-switch")).toHaveCount(0);
  await expect(ben.get("phone-number")).toHaveCount(0);
});
