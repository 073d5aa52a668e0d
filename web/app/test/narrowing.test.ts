import type { Account, RoomAccess, RoomReader } from "@hubbub/client";
import { expect, test } from "vitest";
import { endingGrants, locksOut, needsRole, removeReaders, staying, type Entry } from "../src/room-settings/narrowing";

const user = (id: string) => ({ id, name: id });
const readers: RoomReader[] = [
  { user: user("guest"), reason: "link" },
  { user: user("bot"), reason: "bot" },
  { user: user("member"), reason: "role" },
  { user: user("owner"), reason: "rank", rank: "owner" },
  { user: user("moderator"), reason: "rank", rank: "moderator" },
  { user: user("added moderator"), reason: "role", rank: "moderator" },
  { user: user("group's moderator"), reason: "group", rank: "moderator" },
];
const access: RoomAccess = { readers, total: readers.length, grants: [], names: {} };
const closed: Entry = { enter: "invited", excludeModerators: true };

test.each<[Entry, Entry, string[]]>([
  [{ enter: "link" }, { enter: "members" }, []],
  [
    { enter: "link" },
    { enter: "invited" },
    ["member", "owner", "moderator", "added moderator", "group's moderator", "caller"],
  ],
  [{ enter: "link" }, closed, ["member", "owner", "added moderator", "caller"]],
  [{ enter: "invited" }, closed, ["added moderator"]],
])("who stays from %j to %j", (from, to, expected) => {
  const participants = ["caller", "member", "guest", "moderator"].map(user);
  const stay = staying({ ...access, participants }, from, to);
  expect(stay.map((reader) => reader.user.id)).toEqual(expected);
});

test("a role from a visit keeps nobody in a private room", () => {
  const visitors = ["present", "absent"].map((id): RoomReader => ({
    user: user(id),
    reason: "role",
    role: "listener",
    visitOnly: true,
  }));
  const withVisitors = { ...access, readers: visitors, participants: [user("present")] };
  const stay = staying(withVisitors, { enter: "members" }, { enter: "invited" });
  expect(stay).toEqual([{ user: user("present"), reason: "present", role: "listener" }]);
  expect(stay.every(needsRole)).toBe(true);
});

test.each<[string, NonNullable<Account["role"]>, Entry, boolean]>([
  ["member", "member", { enter: "invited" }, false],
  ["host without a stored role", "member", { enter: "invited" }, true],
  ["moderator", "moderator", closed, true],
  ["group's moderator", "moderator", closed, true],
  ["moderator on a later page", "moderator", closed, true],
  ["added moderator", "moderator", closed, false],
  ["owner", "owner", closed, false],
  ["moderator", "moderator", { enter: "invited" }, false],
])("whether the %s (%s) is locked out by %j", (id, role, to, expected) => {
  expect(locksOut(access, { ...user(id), role } as Account, {}, to)).toBe(expected);
});

test.each<[NonNullable<Account["role"]>, Entry, string[]]>([
  ["owner", { enter: "invited" }, ["adopt listen_link", "adopt sign_up_link"]],
  ["member", { enter: "link" }, ["invitation", "adopt listen_link"]],
  ["moderator", { enter: "link" }, ["invitation"]],
])("which links the %s can keep when a room with %j keeps moderators out", (role, from, expected) => {
  const grants = [
    { id: "1", uses: 0, kind: "invitation", by: "member" },
    { id: "2", uses: 0, kind: "listen_link", by: "moderator" },
    { id: "3", uses: 0, kind: "sign_up_link", by: "moderator" },
    { id: "4", uses: 0, kind: "invitation", by: "moderator", suspended: true },
  ] as const;
  const ending = endingGrants({ ...access, grants }, { ...user(role), role } as Account, from, closed);
  expect(ending.map(({ kind, adopt }) => (adopt ? `adopt ${kind}` : kind))).toEqual(expected);
});

test("a removal goes on after a refusal, and names who remains on any page", async () => {
  const after: RoomReader[] = [readers[0]!, { user: user("grouped"), reason: "group" }];
  const removed: string[] = [];
  const rooms = {
    access: (_: string, offset = 0) => Promise.resolve({ readers: [after[offset]!], total: 2, grants: [], names: {} }),
    setRole: (_: string, id: string) =>
      id === "refused" ? Promise.reject(new Error("403")) : Promise.resolve(void removed.push(id)),
    disconnect: () => Promise.resolve(),
  };
  const chosen = ["refused", "member", "grouped"].map((id): RoomReader => ({ user: user(id), reason: "role" }));
  expect(await removeReaders(rooms, "den", { removed: chosen })).toEqual([user("refused"), user("grouped")]);
  expect(removed).toEqual(["member", "grouped"]);
});

test("an invitation whose creator loses access is kept by taking it over", () => {
  const grants = ["member", "outsider"].map((by) => ({ id: by, by, kind: "invitation" as const, uses: 0 }));
  const ending = endingGrants(
    { readers, grants, total: 0, names: {} },
    undefined,
    { enter: "link" },
    { enter: "invited" },
  );
  expect(ending.map(({ adopt }) => adopt)).toEqual([false, true]);
});

test("somebody who has come while the host was choosing is named", async () => {
  const done = () => Promise.resolve();
  const access = () => Promise.resolve({ readers, total: readers.length, grants: [], names: {} });
  const choice = { removed: [], before: new Set(["added moderator"]) };
  expect(await removeReaders({ access, setRole: done, disconnect: done }, "den", choice)).toEqual([user("member")]);
});
