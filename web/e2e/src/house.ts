import { expect, type Page } from "@playwright/test";
import type { Person } from "./person.ts";
import type { Server } from "./server.ts";
import { ownerLink } from "./signing-in.ts";

export const password = "open sesame";
let people = 0;

/** Creates accounts on a server, admitted by its first owner. */
export class House {
  private invitation: string | undefined;

  constructor(private readonly server: Pick<Server, "url" | "log"> & { isShared?: boolean }) {
    // A server has one first owner, who also sees the rooms of other tests.
    if (server.isShared) throw new Error("a test with accounts needs a server of its own: set serverOptions");
  }

  /** Creates an account and opens the app signed in. The first account is the owner. */
  async settle(person: Person, path = "/"): Promise<void> {
    const { page, name } = person;
    await openWithoutApp(page, this.server.url);
    const link = this.invitation ?? (await ownerLink(this.server)).split("#")[1];
    const login = `${name.toLowerCase().replace(/[^a-z]/g, "")}-${++people}`;
    const status = await page.evaluate(
      async (account) => {
        const answer = await fetch("/v1/account/sign_up", {
          method: "POST",
          headers: { "Content-Type": "application/json" },
          body: JSON.stringify(account),
        });
        // The app sets this flag after sign-in.
        localStorage.setItem("hubbub.signed-in", "yes");
        return answer.status;
      },
      { login, password, name, link },
    );
    expect(status).toBe(201);
    if (!this.invitation) {
      const [{ secret }] = (await ask(page, [["make_link", { kind: "invite" }]])) as [{ secret: string }];
      this.invitation = secret;
    }
    await page.goto(`${this.server.url}${path}`);
    await expect(person.get("home")).toBeVisible();
  }
}

/** Opens the server's page with an empty script, because app startup dominates the load time. */
async function openWithoutApp(page: Page, origin: string): Promise<void> {
  const scripts = `${origin}/assets/*.js`;
  await page.route(scripts, (route) => route.fulfill({ contentType: "text/javascript", body: "" }));
  await page.goto(`${origin}/`);
  await page.unroute(scripts);
}

/** Opens another signed-in page in the same browser. */
export async function secondDevice(person: Person, path: string): Promise<Page> {
  const page = await person.page.context().newPage();
  await page.goto(new URL(path, person.page.url()).href);
  await expect(page.getByTestId("home")).toBeVisible();
  return page;
}

/** Sends protocol requests sequentially as the page's signed-in user and returns the results. */
export function ask(page: Page, requests: readonly (readonly [method: string, params: object])[]): Promise<unknown[]> {
  return page.evaluate(async (requests) => {
    const socket = new WebSocket(`${location.origin.replace("http", "ws")}/v1/signal`, "hubbub.v1");
    await new Promise((resolve) => (socket.onopen = resolve));
    const results: unknown[] = [];
    for (const [id, [method, params]] of [["connect", {}] as const, ...requests].entries()) {
      const answer = new Promise<{ result?: unknown; error?: { message: string } }>((resolve) => {
        socket.onmessage = ({ data }) => {
          const frame = JSON.parse(data as string) as { id?: number; result?: unknown; error?: { message: string } };
          if (frame.id === id) resolve(frame);
        };
      });
      socket.send(JSON.stringify({ jsonrpc: "2.0", id, method, params }));
      const { result, error } = await answer;
      if (error) throw new Error(`${method}: ${error.message}`);
      results.push(result);
    }
    socket.close(1000);
    return results.slice(1);
  }, requests);
}
