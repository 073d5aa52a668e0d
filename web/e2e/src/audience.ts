import type { Browser, Page } from "@playwright/test";

interface Seat {
  ask(method: string, params?: object): Promise<unknown>;
  close(): void;
}

declare global {
  interface Window {
    seats: Map<string, Seat>;
  }
}

/** Signaling-only participants that fill a room. They neither send nor receive media. */
export class Audience {
  private constructor(private readonly page: Page) {}

  /** Joins them sequentially, muted. `token` is an invitation token. */
  static async enter(
    browser: Browser,
    origin: string,
    room: string,
    names: readonly string[],
    token?: string,
  ): Promise<Audience> {
    const page = await browser.newPage();
    await page.goto(`${origin}/v1/home`); // a same-origin page without scripts
    await page.evaluate(
      async ({ room, names, token }) => {
        window.seats = new Map();
        for (const name of names) {
          const socket = new WebSocket(`${location.origin.replace("http", "ws")}/v1/signal`, "hubbub.v1");
          await new Promise((resolve) => (socket.onopen = resolve));
          const waiting = new Map<number, { resolve: (result: unknown) => void; reject: (error: Error) => void }>();
          socket.onmessage = ({ data }) => {
            const { id, result, error } = JSON.parse(data as string) as {
              id?: number;
              result?: unknown;
              error?: { message: string };
            };
            const asked = id === undefined ? undefined : waiting.get(id);
            if (error) asked?.reject(new Error(error.message));
            else asked?.resolve(result);
          };
          let asked = 0;
          const ask = (method: string, params: object = {}) =>
            new Promise<unknown>((resolve, reject) => {
              waiting.set(++asked, { resolve, reject });
              socket.send(JSON.stringify({ jsonrpc: "2.0", id: asked, method, params }));
            });
          await ask("connect", { name, ...(token && { token }) });
          await ask("join", { room, muted: true });
          window.seats.set(name, { ask, close: () => socket.close(1000) });
        }
      },
      { room, names, token },
    );
    return new Audience(page);
  }

  /** Sends a request as the named participant. */
  async ask(name: string, method: string, params: object = {}): Promise<void> {
    await this.page.evaluate(
      async ([name, method, params]) => void (await window.seats.get(name)!.ask(method, params)),
      [name, method, params] as const,
    );
  }

  async leave(): Promise<void> {
    await this.page.close();
  }
}
