import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";

export const BINARY = fileURLToPath(new URL("../../../bin/hubbub", import.meta.url));
const LANES = 2;
const START_TIMEOUT = 60_000;
/** The server exits within 5 s of SIGTERM. The rest is margin for a loaded machine. */
const STOP_TIMEOUT = 60_000;

export interface ServerOptions {
  /** Additional flags. Listen addresses are set automatically. */
  flags?: string[];
  /** The IP address advertised in SDP answers. */
  mediaIP?: string;
  /** Additional environment variables. */
  env?: Record<string, string>;
  /** The executable. Defaults to the one that `make build` produces. */
  binary?: string;
}

/** The listen addresses that a server logs. */
interface Addresses {
  port: number;
  adminPort: number;
  /** One per media worker. */
  mediaPorts: number[];
}

/** Parses the addresses from the server log. */
function findAddresses(log: string): Addresses | undefined {
  const found = /"msg":"serving".*"listen":"[^"]*:(\d+)","admin":"[^"]*:(\d+)","media":"[^"]*ports ([\d, ]+)\)/.exec(
    log,
  );
  return found
    ? { port: Number(found[1]), adminPort: Number(found[2]), mediaPorts: found[3]!.split(", ").map(Number) }
    : undefined;
}

/** A hubbub process on OS-assigned ports. */
export class Server {
  /** It serves all the tests of a worker that ask for no server of their own. */
  isShared = false;
  private process: ChildProcess | undefined;
  private output = "";
  private addresses: Addresses = { port: 0, adminPort: 0, mediaPorts: [] };

  private constructor(
    private readonly flags: string[],
    private readonly env: Record<string, string>,
    private binary: string,
  ) {}

  static async start(options: ServerOptions = {}): Promise<Server> {
    const flags = [`--media-ip=${options.mediaIP ?? "127.0.0.1"}`, `--lanes=${LANES}`, ...(options.flags ?? [])];
    const server = new Server(flags, options.env ?? {}, options.binary ?? BINARY);
    await server.start();
    return server;
  }

  get pid(): number | undefined {
    return this.process?.pid;
  }

  /** Stable across restarts. */
  get port(): number {
    return this.addresses.port;
  }

  get adminPort(): number {
    return this.addresses.adminPort;
  }

  /** One per media worker. They change on each start. */
  get mediaPorts(): number[] {
    return this.addresses.mediaPorts;
  }

  /** The app's URL, which browsers treat as a secure context. */
  get url(): string {
    return `http://localhost:${this.port}`;
  }

  /** All process output since the first start. */
  get log(): string {
    return this.output;
  }

  /** Starts the process and waits until it logs that it is ready. A restart reuses the port. */
  async start(): Promise<void> {
    const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith("HUBBUB_")));
    const { port, adminPort } = this.addresses;
    const flags = [
      "serve",
      "--data=memory",
      `--listen=127.0.0.1:${port}`,
      `--admin-listen=127.0.0.1:${adminPort}`,
      "--media-port=0",
      ...this.flags,
    ];
    const child = spawn(this.binary, flags, { env: { ...env, ...this.env }, stdio: ["ignore", "pipe", "pipe"] });
    this.process = child;
    const killWithUs = () => child.kill("SIGKILL");
    process.once("exit", killWithUs);
    child.once("exit", () => process.removeListener("exit", killWithUs));

    await new Promise<void>((resolve, reject) => {
      const fail = (why: string) => reject(new Error(`hubbub ${why}\n${this.output}`));
      const timer = setTimeout(() => fail(`did not say within ${START_TIMEOUT} ms that it is ready`), START_TIMEOUT);
      child.once("error", (error) => fail(`could not be started: ${error.message} (was it built?)`));
      child.once("exit", (code, signal) => fail(`ended at once: ${signal ?? `exit code ${code}`}`));
      let [printed, logged] = ["", ""];
      const look = () => {
        const addresses = findAddresses(logged);
        if (!addresses || !/https?:\/\/\S+/.test(printed)) return;
        this.addresses = addresses;
        clearTimeout(timer);
        child.stderr.off("data", readLog);
        child.stdout.off("data", look);
        resolve();
      };
      const readLog = (chunk: Buffer) => {
        logged += chunk.toString();
        look();
      };
      child.stdout.on("data", (chunk: Buffer) => {
        printed += chunk.toString();
        this.output += chunk.toString();
      });
      child.stdout.on("data", look);
      child.stderr.on("data", (chunk: Buffer) => (this.output += chunk.toString()));
      child.stderr.on("data", readLog);
    });
  }

  /** Starts the stopped server again, from now on with the executable that `make build` produces. */
  async startUpgraded(): Promise<void> {
    this.binary = BINARY;
    await this.start();
  }

  /** Shuts down gracefully. Throws on timeout or a nonzero exit code. */
  async stop(): Promise<void> {
    const child = this.process;
    this.process = undefined;
    if (!child || child.exitCode !== null || child.signalCode !== null) return;
    const exited = once(child, "exit");
    child.kill("SIGTERM");
    const timer = setTimeout(() => child.kill("SIGKILL"), STOP_TIMEOUT);
    const [code, signal] = (await exited) as [number | null, NodeJS.Signals | null];
    clearTimeout(timer);
    if (code !== 0) {
      throw new Error(`hubbub ended with ${signal ?? `exit code ${code}`} after SIGTERM, expected 0\n${this.output}`);
    }
  }

  /** Kills the process without notifying clients, as in a crash. */
  async kill(): Promise<void> {
    const child = this.process;
    this.process = undefined;
    if (!child) return;
    const exited = once(child, "exit");
    child.kill("SIGKILL");
    await exited;
  }

  /** Suspends the process, so that signaling and media stop responding until {@link thaw}. */
  freeze(): void {
    this.process?.kill("SIGSTOP");
  }

  thaw(): void {
    this.process?.kill("SIGCONT");
  }
}
