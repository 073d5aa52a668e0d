import type { NodeStatus } from "@hubbub/client";
import { expect, test } from "vitest";
import { describeFallback } from "../src/admin/fallback";
import { healthText } from "../src/admin/health-text";

const t = healthText("en").overview;

function node(media: object): NodeStatus {
  const idle = { connections: 0, webSockets: 0, usedWebSockets: false, reached: [], ports: [7882] };
  return { media: { ...idle, ...media } } as unknown as NodeStatus;
}

const behindTunnel = node({ connections: 2, webSockets: 2, usedWebSockets: true });
const withOfficeUser = node({ connections: 3, webSockets: 1, usedWebSockets: true, reached: ["udp"], ports: [7883] });

test.each([
  ["a server that nobody has used", [node({})], ""],
  ["a node of an earlier release", [{} as NodeStatus], ""],
  ["a server behind a tunnel", [behindTunnel], `${t.webSockets(2, 2)} ${t.openPorts("7882")}`],
  ["such a server once its users have left", [node({ usedWebSockets: true })], t.openPorts("7882")],
  ["a user behind a firewall", [withOfficeUser], `${t.webSockets(1, 3)} ${t.portsOpen("7883")}`],
  ["a cluster with one closed node", [behindTunnel, withOfficeUser], `${t.webSockets(3, 5)} ${t.openPorts("7882")}`],
])("the advice for %s", (_, nodes, advice) => {
  expect(describeFallback(nodes, t)).toBe(advice);
});
