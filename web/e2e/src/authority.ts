import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const BINARY = fileURLToPath(new URL("../../../bin/test/authority", import.meta.url));

/** An ACME certificate authority (CA) for test servers, which browsers can be configured to trust. */
export class Authority {
  private constructor(
    private readonly process: ChildProcess,
    private readonly folder: string,
    /** The ACME directory URL. */
    readonly directory: string,
  ) {}

  /** The CA validates every domain at this address. */
  static async start(address: string, port: number): Promise<Authority> {
    const folder = mkdtempSync(join(tmpdir(), "hubbub-authority-"));
    const child = spawn(BINARY, [`-address=${address}`, `-port=${port}`, `-folder=${folder}`], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    const [line] = (await Promise.race([
      once(child.stdout, "data"),
      once(child, "exit").then(() => Promise.reject(new Error("the test CA exited immediately (was it built?)"))),
    ])) as [Buffer];
    return new Authority(child, folder, line.toString().trim());
  }

  /** Environment that makes a Go program trust the CA's own HTTPS server. */
  get environment(): Record<string, string> {
    return { SSL_CERT_FILE: join(this.folder, "server.pem") };
  }

  /** Returns a private subdirectory, for example for data. */
  subfolder(name: string): string {
    const path = join(this.folder, name);
    mkdirSync(path, { recursive: true });
    return path;
  }

  /** A Firefox profile that trusts the CA. */
  get firefoxProfile(): string {
    return this.#trust(this.subfolder("firefox"));
  }

  /** A home directory in which Chromium trusts the CA. */
  get chromiumHome(): string {
    this.#trust(this.subfolder("home/.pki/nssdb"));
    this.#trust(this.subfolder("home/.local/share/pki/nssdb")); // newer versions
    return join(this.folder, "home");
  }

  async stop(): Promise<void> {
    const exited = once(this.process, "exit");
    this.process.stdin!.end();
    await exited;
    rmSync(this.folder, { recursive: true, force: true });
  }

  #trust(database: string): string {
    const certutil = (...args: string[]) => execFileSync("certutil", ["-d", `sql:${database}`, ...args]);
    certutil("-N", "--empty-password");
    certutil("-A", "-n", "test", "-t", "C,,", "-i", join(this.folder, "root.pem"));
    return database;
  }
}
