import { Link, type Protocol } from "../conditions/link.ts";
import { test as base } from "./fixtures.ts";
import type { SDKPerson } from "./sdk-person.ts";
import type { Server } from "./server.ts";

interface Fixtures {
  link: Link;
  /** Creates an SDK user whose media and signaling both cross `link`. */
  linkedPerson: (name: string) => Promise<SDKPerson>;
}

export const test = base.extend<Fixtures>({
  // eslint-disable-next-line no-empty-pattern -- Playwright reads a fixture's dependencies from this pattern.
  link: async ({}, use) => {
    const link = new Link();
    await use(link);
    link.close();
  },
  linkedPerson: async ({ link, server, sdkPerson }, use) => {
    await use(async (name) => {
      const url = `http://localhost:${await link.portFor("tcp", "127.0.0.1", server.port)}`;
      const person = await sdkPerson(name, { server: Object.create(server, { url: { value: url } }) as Server });
      person.watch.allow(/WebSocket connection to/);
      await person.page.exposeFunction("linkPort", (protocol: Protocol, port: number) =>
        link.portFor(protocol, "127.0.0.1", port),
      );
      await person.page.evaluate(routeAcrossLink);
      return person;
    });
  },
});

/** Runs in the page: replaces the ports of the server's ICE candidates with those that lead across the link. */
function routeAcrossLink(): void {
  const { linkPort } = window as unknown as { linkPort: (protocol: string, port: number) => Promise<number> };
  const reroute = async (line: string) => {
    if (!line.startsWith("a=candidate:")) return line;
    const fields = line.split(" "); // foundation, component, transport, priority, address, port, ...
    fields[5] = String(await linkPort(fields[2]!.toLowerCase(), Number(fields[5])));
    return fields.join(" ");
  };
  window.RTCPeerConnection = class extends RTCPeerConnection {
    override async setRemoteDescription({ type, sdp = "" }: RTCSessionDescriptionInit): Promise<void> {
      const lines = await Promise.all(sdp.split("\r\n").map(reroute));
      return super.setRemoteDescription({ type, sdp: lines.join("\r\n") });
    }
  };
}
