import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { PreJoin } from "../src/lobby/pre-join.svelte";
import type { Page } from "../src/state/app/page.svelte";
import type { Rooms } from "../src/state/room/rooms.svelte";
import { defaultRoom } from "../src/text/room-name";
import { fakePage } from "./fakes";

type Answer = object | { readonly status: number; readonly data?: object };
/** What the server answers, by path and query. */
let answers: Record<string, Answer>;
let asked: string[];
const token = "t";

const door = (room: string, participants: number, more: object = {}) => ({ room, participants, people: [], ...more });

function at(
  name: string,
  { invited = false, pass = null as Page["claims"] } = {},
): { doorstep: PreJoin; rooms: Rooms; page: Page } {
  const page = fakePage();
  page.claims = pass;
  const rooms = { name, invited } as Rooms;
  return { doorstep: new PreJoin(page, rooms), rooms, page };
}

beforeEach(() => {
  asked = [];
  answers = {
    "/v1/home": { name: "", guests: true },
    "/v1/rooms": { rooms: [] },
    [`/v1/door?room=${defaultRoom}`]: door(defaultRoom, 0),
  };
  const storage = { getItem: () => token, setItem: () => {}, removeItem: () => {} };
  vi.stubGlobal("sessionStorage", storage);
  vi.stubGlobal("location", {
    href: "https://tea.example/",
    origin: "https://tea.example",
    hash: "",
    pathname: "/",
    search: "",
    protocol: "https:",
    host: "tea.example",
  });
  vi.stubGlobal("fetch", async (url: string, init: { headers: Record<string, string> }) => {
    const path = url.replace("https://tea.example", "");
    const key = init.headers["Authorization"] ? `${path} ${init.headers["Authorization"]}` : path;
    asked.push(key);
    const answer = answers[key] ?? { status: 404 };
    if (!("status" in answer)) return new Response(JSON.stringify(answer));
    const { status, data } = answer as { status: number; data?: object };
    const reasons: Record<number, string> = {
      401: "unauthorized",
      403: "forbidden",
      404: "not_found",
      507: "room_full",
    };
    return new Response(
      JSON.stringify({ error: { code: status, message: "", data: { reason: reasons[status], ...data } } }),
      { status },
    );
  });
});

afterEach(() => void vi.unstubAllGlobals());

test("the root URL preselects the busiest room, even an ephemeral one", async () => {
  answers["/v1/rooms"] = { rooms: [door("tea", 1), door("cake", 2, { title: "Cake!" })] };
  const cake = at(defaultRoom);
  await cake.doorstep.refresh();
  expect([cake.rooms.name, cake.page.titles.of("cake"), cake.doorstep.activeRooms.map(({ room }) => room)]).toEqual([
    "cake",
    "Cake!",
    ["cake", "tea"],
  ]);
  answers[`/v1/door?room=${defaultRoom}`] = door(defaultRoom, 9);
  const shared = at(defaultRoom);
  await shared.doorstep.refresh();
  expect([shared.rooms.name, shared.doorstep.activeRooms.length]).toEqual([defaultRoom, 3]);
});

test("an empty server offers the default room", async () => {
  const { doorstep, rooms } = at(defaultRoom);
  await doorstep.refresh();
  expect([rooms.name, doorstep.activeRooms, doorstep.closed, doorstep.denial]).toEqual([
    defaultRoom,
    [],
    false,
    undefined,
  ]);
});

test("an invite-only server gets no requests that it would refuse", async () => {
  answers["/v1/home"] = { guests: false };
  const { doorstep } = at("tea", { invited: true });
  await doorstep.refresh();
  expect([doorstep.closed, asked]).toEqual([true, ["/v1/home"]]);
});

test.each([true, false])("an expired invitation is discarded (guests: %s)", async (guests) => {
  answers = {
    "/v1/home": { guests },
    [`/v1/door?room=tea Bearer ${token}`]: { status: 401 },
    "/v1/door?room=tea": door("tea", 1),
  };
  const { doorstep, page } = at("tea", { invited: true, pass: { room: "tea" } });
  await doorstep.refresh();
  expect([doorstep.invitationExpired, page.claims, doorstep.closed, doorstep.selected?.participants]).toEqual([
    true,
    null,
    !guests,
    guests ? 1 : undefined,
  ]);
});

test.each([
  [{ status: 507 }, "room_full"],
  [{ status: 403, data: { locked: true } }, "locked"],
  [{ status: 403, data: { banned: true } }, "banned"],
  [{ status: 403 }, "forbidden"],
  [{ status: 404 }, undefined],
])("the pre-join info reports why entry is denied: %j", async (answer, refusal) => {
  answers["/v1/door?room=tea"] = answer;
  const { doorstep } = at("tea", { invited: true });
  await doorstep.refresh();
  expect(doorstep.denial).toBe(refusal);
});

test("room names match regardless of case", async () => {
  answers["/v1/door?room=Tea"] = door("tea", 39);
  const { doorstep, rooms } = at("Tea", { invited: true });
  expect(await doorstep.resolveRoomName()).toBe("tea");
  rooms.name = "coffee";
  expect(await doorstep.resolveRoomName()).toBe("coffee");
});
