// Renders the app on the server, and signs its users' tokens. A real site takes the user and their role from its session.
import { createHmac } from "node:crypto";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { createElement } from "react";
import { renderToString } from "react-dom/server";
import * as Vite from "vite";

const { HUBBUB_URL = "http://localhost:8080", HUBBUB_API_KEY, PORT = 3000 } = process.env;
if (!HUBBUB_API_KEY) throw new Error("set HUBBUB_API_KEY to the server's API key, ID:SECRET");
const [kid, secret] = HUBBUB_API_KEY.split(/:(.*)/s);

function sign(user, role) {
  const encode = (part) => Buffer.from(JSON.stringify(part)).toString("base64url");
  const hubbub = { room: "lounge", role, whisper: "any", call: true };
  const claims = { sub: user, name: user, exp: Math.floor(Date.now() / 1000) + 3600, hubbub };
  const signed = `${encode({ alg: "HS256", typ: "JWT", kid })}.${encode(claims)}`;
  return `${signed}.${createHmac("sha256", secret).update(signed).digest("base64url")}`;
}

async function respond(request, response) {
  const { pathname, searchParams } = new URL(request.url, "http://localhost");
  const user = searchParams.get("user") ?? "ada";
  const role = searchParams.get("role") ?? "speaker";
  if (pathname === "/token") return response.end(sign(user, role));
  const props = { url: HUBBUB_URL, user, role, readyMade: pathname === "/ready-made" };
  const { App } = await vite.ssrLoadModule("/app.tsx");
  const page = (await vite.transformIndexHtml("/", await readFile("index.html", "utf8")))
    .replace("PROPS", encodeURIComponent(JSON.stringify(props)))
    .replace("<!--app-->", () => renderToString(createElement(App, props)));
  response.setHeader("Content-Type", "text/html").end(page);
}

const server = createServer((request, response) =>
  vite.middlewares(request, response, () => respond(request, response)),
);
const vite = await Vite.createServer({ appType: "custom", server: { middlewareMode: true, hmr: { server } } });
server.listen(PORT, "127.0.0.1", () => console.log(`http://127.0.0.1:${server.address().port}/?user=ada`));
