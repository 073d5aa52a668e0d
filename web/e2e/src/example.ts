import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";

/** Returns the first script or HTML example under a heading. `page` is a path in docs/. */
export async function readExample(page: string, heading: string): Promise<string> {
  const text = await readFile(fileURLToPath(new URL(`../../../docs/${page}`, import.meta.url)), "utf8");
  const section = text.split(/^## /m).find((part) => part.startsWith(`${heading}\n`));
  const code = section && /^```(?:js|html)\n(.*?)^```$/ms.exec(section)?.[1];
  if (!code) throw new Error(`docs/${page} has no example under "${heading}"`);
  return code;
}

/** Writes the example under a heading to a file. */
export async function extractExample(page: string, heading: string, file: string): Promise<void> {
  await writeFile(file, await readExample(page, heading));
}

/** A script running under the same Node.js binary as the tests. */
export class Program {
  /** Everything it has printed. */
  output = "";
  private readonly process: ChildProcess;

  constructor(file: string, ...args: string[]) {
    const flags = "WebSocket" in globalThis ? [] : ["--experimental-websocket"]; // Node 20 needs a flag for WebSocket
    // Playwright sets FORCE_COLOR, and Node prints a warning if the user has set NO_COLOR.
    const env = { ...process.env, FORCE_COLOR: undefined };
    this.process = spawn(process.execPath, [...flags, file, ...args], { stdio: "pipe", env });
    for (const stream of [this.process.stdout, this.process.stderr])
      stream!.on("data", (chunk: Buffer) => (this.output += chunk.toString()));
  }

  type(line: string): void {
    this.process.stdin!.write(`${line}\n`);
  }

  /** Closes stdin and returns the exit code. */
  async end(): Promise<number | null> {
    const exited = once(this.process, "exit");
    this.process.stdin!.end();
    return ((await exited) as [number | null])[0];
  }
}
