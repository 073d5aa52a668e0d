import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Client } from "../src/client.js";
import type { Account, Home } from "../src/core/protocol.js";
import { fakeBrowser, FakePeerConnection } from "./fakes/browser.js";
import { enter, type JoinedClient } from "./fakes/client.js";
import { FakeServer, participant, settle } from "./fakes/server.js";

let server: FakeServer;
/** Recorded HTTP requests, and the responses by path. */
let requested: { path: string; method: string; body: unknown; authorization: string | undefined; framed: boolean }[];
let answers: Record<string, { status?: number; body?: unknown }>;

const ann: Account = {
  id: "u-ann",
  name: "Ann",
  account: true,
  role: "member",
  login: "ann",
  createdAt: 1,
  state: "active",
};
const home: Home = { name: "Tea house", registration: "open", lasting: true, passkeys: true, guests: false };

beforeEach(() => {
  vi.useFakeTimers();
  fakeBrowser();
  vi.stubGlobal("location", { origin: "https://page.example" }); // cross-origin, so the server's cookie does not apply
  server = new FakeServer();
  requested = [];
  answers = {};
  vi.stubGlobal("fetch", async (url: string, init: RequestInit) => {
    const path = url.replace("https://voice.example", "");
    const body = typeof init.body === "string" ? (JSON.parse(init.body) as unknown) : init.body;
    const headers = init.headers as Record<string, string>;
    requested.push({
      path,
      method: init.method!,
      body,
      authorization: headers["Authorization"],
      framed: "Hubbub-Frame" in headers,
    });
    const answer = answers[path.replace("/v1/account/", "")];
    if (!answer) throw new TypeError("no network");
    return new Response(typeof answer.body === "string" ? answer.body : JSON.stringify(answer.body ?? {}), {
      status: answer.status ?? 200,
    });
  });
});

afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

/** From now on, the server authenticates connections by token. */
function acceptTokens(token: string, account: Account, resumable: boolean): void {
  server.answers["connect"] = ({ params }) => {
    const signedIn = params["token"] === token;
    const welcome = server.welcome(params["resume"] !== undefined && (resumable || !signedIn));
    return {
      result: {
        ...welcome,
        user: signedIn ? { id: account.id, name: account.name } : welcome.user,
        home: { ...home, ...(signedIn && { account }) },
      },
    };
  };
}

const signUp = ({ client }: JoinedClient) =>
  client.accounts.signUp({ login: "ann", password: "a long secret", name: "Ann", link: "s3cret" });

describe("a guest in a room", () => {
  it("upgrades to an account without leaving or replacing the media connection", async () => {
    const person = await enter();
    answers["sign_up"] = { status: 201, body: { token: "t1", account: ann } };
    acceptTokens("t1", ann, true);
    const [before] = server.connections;
    // The server may close the old connection before it responds on the new one.
    server.answers["join"] = (request) => {
      before!.close(4010, "another connection took the place");
      return { result: server.joined(request) };
    };
    const { room } = person;
    const signed = signUp(person);
    const answered = room.setHand(true); // sent on whichever connection is open
    await signed;
    await answered;
    expect(requested[0]).toMatchObject({
      path: "/v1/account/sign_up",
      method: "POST",
      body: { login: "ann", name: "Ann", link: "s3cret", resume: "resume-1" },
    });
    expect(server.connection.last("connect")?.params).toMatchObject({ resume: "resume-1", token: "t1" });
    expect(server.connection.last("join")?.params).not.toHaveProperty("offer");
    expect([person.states, person.ended, FakePeerConnection.open.length]).toEqual([["connecting", "connected"], [], 1]);
    expect([person.client.home?.account, person.client.room === room]).toEqual([ann, true]);
  });

  it("rejoins as the existing account after signing in, and the guest leaves", async () => {
    const person = await enter();
    answers["sign_in"] = { body: { token: "t2", account: { ...ann, id: "u-old" } } };
    acceptTokens("t2", { ...ann, id: "u-old" }, false);
    const [before] = server.connections;
    const signedIn = person.client.accounts.signIn("ann", "a long secret");
    server.self = participant("p-new", { user: "u-old" });
    server.room = { ...server.room, participants: [server.self] };
    await settle();
    expect(before!.closedByClient).toBeUndefined(); // it plays until the new media connection is up
    FakePeerConnection.last.become("connected");
    await signedIn;
    expect([before!.closedByClient?.code, person.client.user?.id, person.client.room?.self.id]).toEqual([
      1000,
      "u-old",
      "p-new",
    ]);
    expect([person.states, person.ended]).toEqual([["connecting", "connected"], []]);
  });

  it("continues as the account after a server outage during sign-in", async () => {
    const person = await enter();
    answers["sign_up"] = { status: 201, body: { token: "t1", account: ann } };
    const signed = signUp(person);
    server.reachable = false;
    await signed;
    expect(person.client.state).toBe("reconnecting");
    acceptTokens("t1", ann, true);
    server.reachable = true;
    await vi.advanceTimersByTimeAsync(5_000);
    expect([person.client.state, person.client.home?.account?.id, person.ended]).toEqual(["connected", "u-ann", []]);
  });

  it("stays a guest while the account awaits approval", async () => {
    const person = await enter();
    answers["sign_up"] = { status: 202, body: { account: { ...ann, state: "waiting" } } };
    expect((await signUp(person)).state).toBe("waiting");
    expect(server.connections).toHaveLength(1);
  });
});

describe("accounts", () => {
  it("sign in and describe a link without a connection", async () => {
    const client = new Client({ url: "https://voice.example" });
    answers["link"] = { body: { kind: "invite", rooms: [], server: "Tea house" } };
    answers["reset"] = { body: { token: "t3", account: ann } };
    expect(await client.accounts.invited("s3cret")).toMatchObject({ kind: "invite", server: "Tea house" });
    await client.accounts.reset("s3cret", "another secret");
    expect(server.connections).toHaveLength(0);
    await client.connect();
    expect(server.connection.last("connect")?.params).toEqual({ groups: true, token: "t3" });
  });

  it("rely on the cookie on the server's own origin", async () => {
    vi.stubGlobal("location", { origin: "https://voice.example" });
    const client = new Client({ name: "Ann" });
    answers["sign_in"] = { body: { token: "t1", account: ann } };
    await client.accounts.signIn("ann", "a long secret");
    await client.connect();
    expect(server.connection.last("connect")?.params).toEqual({ groups: true, name: "Ann" });
  });

  // Cookies that the browser accepts: all (not in a cross-site frame), partitioned ones, or none.
  it.each([
    ["Lax", false, undefined],
    ["Partitioned", true, undefined],
    ["nothing", false, "t1"],
  ])("work in a frame where the browser accepts %s", async (kept, framed, token) => {
    vi.stubGlobal("location", { origin: "https://voice.example" });
    vi.stubGlobal("parent", {});
    let cookie = "";
    vi.stubGlobal(
      "document",
      Object.defineProperty(document, "cookie", {
        configurable: true,
        get: () => cookie,
        set: (text: string) => (cookie = text.includes(kept) ? text : cookie),
      }),
    );
    const client = new Client({ name: "Ann" });
    answers["sign_in"] = { body: { token: "t1", account: ann } };
    await client.accounts.signIn("ann", "a long secret");
    await client.connect();
    expect([requested.at(-1)?.framed, server.connection.last("connect")?.params["token"]]).toEqual([framed, token]);
  });

  it("leave before signing out, then connect as a guest", async () => {
    const client = new Client({ url: "https://voice.example", token: "t1", name: "Ann" });
    await client.connect();
    answers["sign_out"] = {};
    const signedOut = client.accounts.signOut();
    expect(server.connection.closedByClient?.code).toBe(1000);
    await signedOut;
    expect(requested.at(-1)?.authorization).toBe("Bearer t1");
    await client.connect();
    expect(server.connection.last("connect")?.params).toEqual({ groups: true, name: "Ann" });
  });

  it("emit changes to the server settings and the own account", async () => {
    server.answers["connect"] = () => ({ result: { ...server.welcome(false), home } });
    const client = new Client({ url: "https://voice.example", name: "Ann" });
    const emitted: (Home | undefined)[] = [];
    client.on("home", (now) => emitted.push(now));
    await client.connect();
    server.answers["change_server"] = () => ({ result: { home: { ...home, name: "Coffee house" } } });
    server.answers["change_account"] = () => ({ result: { account: ann } });
    await client.accounts.changeServer({ name: "Coffee house" });
    await client.accounts.change({ name: "Ann" });
    expect(emitted).toEqual([home, { ...home, name: "Coffee house" }, { ...home, name: "Coffee house", account: ann }]);
    expect(client.home).toEqual(emitted.at(-1));

    server.connection.notify("server_changed", { roomCreation: "moderators" });
    await vi.waitFor(() => expect(client.home).toMatchObject({ roomCreation: "moderators", account: ann }));
  });

  it("create shareable links", async () => {
    const client = new Client({ url: "wss://voice.example/v1/signal" });
    await client.connect();
    server.answers["make_link"] = () => ({ result: { link: "https://voice.example/join#s3cret", secret: "s3cret" } });
    expect(await client.accounts.makeLink({ kind: "invite", uses: 3 })).toEqual({
      address: "https://voice.example/join#s3cret",
    });
  });

  it.each([
    [
      { status: 401, body: { error: { code: 401, message: "no", data: { reason: "unauthorized" } } } },
      { code: 401, reason: "unauthorized" },
    ],
    [
      {
        status: 429,
        body: { error: { code: 429, message: "slow", data: { reason: "rate_limited", retryAfter: 500 } } },
      },
      { reason: "rate_limited", retryAfter: 500 },
    ],
    [
      { status: 502, body: "<html>" },
      { code: 502, reason: "unavailable" },
    ],
    [undefined, { code: 0, reason: "unreachable" }],
  ])("report the reason when rejected with %j", async (answer, error) => {
    if (answer) answers["sign_in"] = answer;
    await expect(new Client({ url: "https://voice.example" }).accounts.signIn("ann", "wrong")).rejects.toMatchObject(
      error,
    );
  });
});

describe("passkeys", () => {
  const credential = { toJSON: () => ({ id: "k1" }) };
  const prompt = vi.fn();

  beforeEach(() => {
    prompt.mockReset();
    const parse = (options: object) => ({ parsed: options });
    vi.stubGlobal("PublicKeyCredential", { parseCreationOptionsFromJSON: parse, parseRequestOptionsFromJSON: parse });
    vi.stubGlobal("navigator", { credentials: { create: prompt, get: prompt } });
  });

  it("sign in with the credential for the server's options", async () => {
    prompt.mockResolvedValue(credential);
    answers["passkey"] = { body: { options: { challenge: "c" }, token: "t1", account: ann } };
    expect(await new Client({ url: "https://voice.example" }).accounts.signInWithPasskey()).toEqual(ann);
    expect(prompt).toHaveBeenCalledWith({ publicKey: { parsed: { challenge: "c" } } });
    expect(requested.map(({ body }) => body)).toEqual([{}, { credential: { id: "k1" } }]);
  });

  it.each([
    ["NotAllowedError", "cancelled"],
    ["InvalidStateError", "known"],
    ["SecurityError", "failed"],
  ])("map %s to %s", async (name, reason) => {
    prompt.mockRejectedValue(new DOMException("no", name));
    const client = new Client({ url: "https://voice.example" });
    await client.connect();
    await expect(client.accounts.addPasskey("Laptop")).rejects.toMatchObject({ reason });
  });

  it("are not requested if the browser lacks support", async () => {
    vi.stubGlobal("PublicKeyCredential", undefined);
    answers["passkey"] = { body: { options: {} } };
    await expect(new Client({ url: "https://voice.example" }).accounts.signInWithPasskey()).rejects.toMatchObject({
      reason: "unsupported",
    });
  });
});
