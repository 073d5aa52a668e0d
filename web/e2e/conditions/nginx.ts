import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect } from "vitest";

const EXAMPLE = new URL("../../../deploy/nginx-one-server.conf", import.meta.url);
/** Where `scripts/install-test-deps` unpacks it. */
const UNPACKED = fileURLToPath(new URL("../../../.cache/nginx/usr/sbin/nginx", import.meta.url));
/** It is free, since a measurement has a network namespace of its own. */
const PORT = 8_443;

/** Runs nginx with the manual's configuration in front of a server's port. */
export async function startNginx(target: number): Promise<{ port: number; stop: () => Promise<void> }> {
  const folder = await mkdtemp(join(tmpdir(), "hubbub-nginx-"));
  const location = (await readFile(EXAMPLE, "utf8")).replace(":8080", `:${target}`);
  const paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((kind) => `${kind}_temp_path ${kind};`);
  await writeFile(
    join(folder, "nginx.conf"),
    `daemon off; master_process off; pid pid; events {}
    http { access_log off; ${paths.join(" ")} server { listen 127.0.0.1:${PORT};\n${location} } }`,
  );
  const nginx = spawn(existsSync(UNPACKED) ? UNPACKED : "nginx", ["-p", folder, "-e", "stderr", "-c", "nginx.conf"]);
  const responds = () => fetch(`http://127.0.0.1:${PORT}/`).then(({ ok }) => ok, String);
  await expect.poll(responds, { timeout: 10_000 }).toBe(true);
  return {
    port: PORT,
    async stop() {
      nginx.kill();
      await once(nginx, "exit");
      await rm(folder, { recursive: true });
    },
  };
}
