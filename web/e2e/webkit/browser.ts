import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { vi } from "vitest";

/** The member that holds an element's reference (W3C WebDriver, section 12). */
const ELEMENT = "element-6066-11e4-a52e-4f735466cecf";
const RETRY = { timeout: 60_000, interval: 100 };
export const KEYS = { enter: "\uE007", escape: "\uE00C" };

export const byTestId = (id: string) => `[data-testid="${id}"]`;

/** The driver cannot report a port that the system has chosen. */
async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

/** WebKitGTK's MiniBrowser on a virtual display, driven over W3C WebDriver. Actions wait for their element. */
export class WebKit {
  private readonly processes: ChildProcess[] = [];
  private home = "";
  private url = "";

  /** Call `stop` even if this fails. */
  async start(): Promise<void> {
    this.home = await mkdtemp(join(tmpdir(), "hubbub-webkit-"));
    const xvfb = await this.run("Xvfb", ["-displayfd", "1", "-screen", "0", "1280x900x24", "-nolisten", "tcp"]);
    const [display] = (await once(xvfb.stdout!, "data")) as [Buffer];
    const port = await freePort();
    await this.run("WebKitWebDriver", ["--host=127.0.0.1", `--port=${port}`], {
      DISPLAY: `:${display.toString().trim()}`,
      // There is no GPU, session bus or accessibility bus.
      WEBKIT_DISABLE_COMPOSITING_MODE: "1",
      WEBKIT_DISABLE_DMABUF_RENDERER: "1",
      DBUS_SESSION_BUS_ADDRESS: "disabled:",
      NO_AT_BRIDGE: "1",
    });
    this.url = `http://127.0.0.1:${port}`;
    await vi.waitFor(() => this.send("GET", "/status"), RETRY);
    const args = ["--automation", "--enable-mock-capture-devices=true", "--enable-media-stream=true"];
    const capabilities = { alwaysMatch: { "webkitgtk:browserOptions": { args } } };
    const { sessionId } = await this.send<{ sessionId: string }>("POST", "/session", { capabilities });
    this.url += `/session/${sessionId}`;
    await this.send("POST", "/window/rect", { x: 0, y: 0, width: 1280, height: 900 });
  }

  async stop(): Promise<void> {
    if (this.url.includes("/session/")) await this.send("DELETE", "").catch(() => undefined); // it may have crashed
    for (const child of this.processes.reverse()) {
      if (child.exitCode === null && child.kill()) await once(child, "exit");
    }
    if (this.home) await rm(this.home, { recursive: true, force: true, maxRetries: 5 });
  }

  /** Opens a page, and from then on collects its uncaught errors for `errors`. */
  async open(url: string): Promise<void> {
    await this.send("POST", "/url", { url });
    await this.evaluate(() => {
      const report = (error: unknown) =>
        (sessionStorage["errors"] = `${sessionStorage["errors"] ?? ""}${String(error)}\n`);
      addEventListener("error", ({ message }) => report(message));
      addEventListener("unhandledrejection", ({ reason }) => report(reason));
    });
  }

  errors(): Promise<string> {
    return this.evaluate(() => sessionStorage.getItem("errors") ?? "");
  }

  click(selector: string): Promise<void> {
    return this.act(selector, "click", {});
  }

  type(selector: string, text: string): Promise<void> {
    return this.act(selector, "value", { text });
  }

  /** The rendered texts of the matching elements. */
  texts(selector: string): Promise<string[]> {
    const read = (selector: string) => [...document.querySelectorAll<HTMLElement>(selector)].map((e) => e.innerText);
    return this.evaluate(read, selector);
  }

  /** `script` is serialized into the page. */
  evaluate<T, Args extends unknown[]>(script: (...args: Args) => T, ...args: Args): Promise<T> {
    return this.send("POST", "/execute/sync", { script: `return (${script.toString()})(...arguments)`, args });
  }

  private act(selector: string, action: string, body: object): Promise<void> {
    return vi.waitFor(async () => {
      const query = { using: "css selector", value: `:is(${selector}):not(:disabled)` };
      const element = await this.send<Record<string, string>>("POST", "/element", query);
      await this.send("POST", `/element/${element[ELEMENT]}/${action}`, body);
    }, RETRY);
  }

  private async send<T>(method: string, path: string, body?: object): Promise<T> {
    const response = await fetch(this.url + path, { method, body: JSON.stringify(body) });
    const { value } = (await response.json()) as { value: T };
    if (!response.ok) throw new Error(`${method} ${path} ${JSON.stringify(body)}: ${JSON.stringify(value)}`);
    return value;
  }

  private async run(program: string, args: string[], variables = {}): Promise<ChildProcess> {
    const env = { PATH: process.env.PATH, HOME: this.home, LANG: "C.UTF-8", ...variables };
    const child = spawn(program, args, { env, stdio: ["ignore", "pipe", "ignore"] });
    await once(child, "spawn").catch((cause: unknown) => {
      throw new Error(`${program} did not start; \`make test-deps TIER=all\` installs it`, { cause });
    });
    this.processes.push(child);
    return child;
  }
}
