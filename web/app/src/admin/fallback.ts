import type { NodeStatus } from "@hubbub/client";
import { range } from "../dialogs/findings";
import type { healthText } from "./health-text";

type Words = ReturnType<typeof healthText>["overview"];

/** Says who uses voice over a WebSocket, and what would give them video. Empty if there is nothing to say. */
export function describeFallback(nodes: readonly NodeStatus[], t: Words): string {
  const media = nodes.flatMap((node) => node.media ?? []);
  const webSockets = media.reduce((sum, node) => sum + node.webSockets, 0);
  const connections = media.reduce((sum, node) => sum + node.connections, 0);
  const unreached = media.filter(({ usedWebSockets, reached }) => usedWebSockets && reached.length === 0);
  const portsOf = (some: typeof media) => [...new Set(some.flatMap((node) => node.ports))].sort((a, b) => a - b);
  const ports = portsOf(unreached);
  const advice = ports.length > 0 ? t.openPorts(range(ports)) : t.portsOpen(range(portsOf(media)));
  if (webSockets > 0) return `${t.webSockets(webSockets, connections)} ${advice}`;
  return ports.length > 0 ? advice : "";
}
