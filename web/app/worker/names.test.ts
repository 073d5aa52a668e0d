import { expect, test, vi } from "vitest";

vi.stubGlobal("self", { location: { href: "https://hubbub.example/worker.js?en" } });
const { fetchCall } = await import("./api");

test.each([
  ["guest-1", { account: false }, "Cy (guest)"],
  ["guest-1", undefined, "Cy (guest)"],
  ["guest-1", { account: true }, "Cy"],
  ["u-cy", { account: true, bot: true, login: "cy2" }, "Cy (bot @cy2)"],
  ["j3gg23nmo2hs", { account: true, bot: true, login: "bot-j3gg23nmo2hs" }, "Cy (bot #o2hs)"],
])("a notification names %s, %o, as %s", async (id, sender, name) => {
  vi.stubGlobal("fetch", (path: string) => {
    if (path.includes("/calls/")) return Promise.resolve(Response.json({ call: { from: { id, name: "Cy" } } }));
    return Promise.resolve(sender ? Response.json(sender) : Response.error());
  });
  expect((await fetchCall("call", "c1"))?.from.name).toBe(name);
});
