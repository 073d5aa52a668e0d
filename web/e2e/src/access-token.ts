import { createHmac } from "node:crypto";

/** The API key of test servers that use access tokens. */
export const API_KEY = { id: "tests", secret: "a secret of at least thirty-two bytes for tests" };

/** Creates an access token with guest or host permissions (docs/protocol/identity.md). */
export function accessToken(
  user: string,
  name: string,
  role: "listener" | "speaker" | "host" = "speaker",
  room = "*",
): string {
  return signToken({ sub: user, name, hubbub: { room, role, whisper: "any", call: true, list: true } });
}

/** Signs these claims as an access token that is valid for an hour. */
export function signToken(claims: object): string {
  const part = (value: object) => Buffer.from(JSON.stringify(value)).toString("base64url");
  const exp = Math.floor(Date.now() / 1000) + 3600;
  const signed = `${part({ alg: "HS256", typ: "JWT", kid: API_KEY.id })}.${part({ ...claims, exp })}`;
  return `${signed}.${createHmac("sha256", API_KEY.secret).update(signed).digest("base64url")}`;
}
