import { once } from "node:events";
import { expect } from "vitest";
import type { Server } from "../../src/server.ts";
import { eventually } from "./locator.ts";
import type { Page } from "./page.ts";
import type { Person } from "./person.ts";

export const PASSWORD = "open sesame";

/** The username of an account. It differs from the display name. */
const loginOf = (name: string) => `${name.toLowerCase()}-1`;

/** The secret of the setup link that a new server prints. */
export function ownerSecret(server: Server): Promise<string> {
  return eventually(() => {
    const secret = /\/join#(\S+)/.exec(server.log)?.[1];
    if (!secret) throw new Error("the server has printed no setup link");
    return secret;
  });
}

/** Creates accounts on a server, admitted by its first owner. */
export class House {
  #invitation: string | undefined;

  constructor(private readonly server: Server) {}

  /** Creates an account without opening the app. The first account is the owner. */
  async signUp({ page, name }: Person): Promise<void> {
    const link = this.#invitation ?? (await ownerSecret(this.server));
    await authenticate(page, "sign_up", { login: loginOf(name), password: PASSWORD, name, link });
    if (this.#invitation) return;
    const [{ secret }] = (await ask(page, [["make_link", { kind: "invite" }]])) as [{ secret: string }];
    this.#invitation = secret;
  }

  /** Creates an account and opens the app signed in. */
  async settle(person: Person, path = "/"): Promise<void> {
    await this.signUp(person);
    await person.page.goto(path);
    await expect(person.get("home")).toBeVisible();
  }

  /** Opens the app on another device of an account. */
  async signIn({ page, name }: Person): Promise<void> {
    await authenticate(page, "sign_in", { login: loginOf(name), password: PASSWORD });
    await page.goto("/");
    await expect(page.getByTestId("home")).toBeVisible();
  }
}

async function authenticate(page: Page, method: "sign_up" | "sign_in", account: object): Promise<void> {
  const response = await page.network.fetch(`/v1/account/${method}`, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify(account),
  });
  expect(response.ok, await response.text()).toBe(true);
  // The app sets this flag after sign-in.
  page.stored.localStorage["hubbub.signed-in"] = "yes";
}

interface Frame {
  id?: number;
  result?: unknown;
  error?: { message: string };
}

/** Sends protocol requests sequentially as the page's signed-in user and returns the results. */
export async function ask(page: Page, requests: readonly (readonly [method: string, params: object])[]) {
  const socket = page.network.connect();
  await once(socket, "open");
  const results: unknown[] = [];
  try {
    for (const [id, [method, params]] of [["connect", {}] as const, ...requests].entries()) {
      socket.send(JSON.stringify({ jsonrpc: "2.0", id, method, params }));
      const { result, error } = await new Promise<Frame>((resolve) => {
        socket.onmessage = ({ data }: MessageEvent<string>) => {
          const frame = JSON.parse(data) as Frame;
          if (frame.id === id) resolve(frame);
        };
      });
      if (error) throw new Error(`${method}: ${error.message}`);
      results.push(result);
    }
  } finally {
    socket.close(1000);
  }
  return results.slice(1);
}

/** The ID of a user's account. */
export async function idOf({ page }: Person): Promise<string> {
  const [{ account }] = (await ask(page, [["account", {}]])) as [{ account: { id: string } }];
  return account.id;
}
