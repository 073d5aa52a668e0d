import { beforeEach, describe, expect, it } from "vitest";
import type { Participant } from "../src/core/protocol.js";
import type { ServerNotification } from "../src/connection/rpc-types.js";
import { Roster } from "../src/roster.js";
import { participant } from "./fakes/server.js";

let events: string[];

function roster(people: Participant[], version = 5): Roster {
  return new Roster(
    { name: "r", version, createdAt: 1, limit: 50, locked: false, inviting: false, quality: 128, participants: people },
    {
      arriving: (p) => p,
      joined: (p) => events.push(`joined ${p.id}`),
      updated: (p, before) => events.push(`updated ${before.name}>${p.name}`),
      left: (p, reason) => events.push(`left ${p.id} ${reason}`),
      changed: () => events.push("changed"),
      gap: () => events.push("gap"),
    },
  );
}

/** Untyped, so that tests can send what older and newer servers do. */
function apply(r: Roster, method: string, params: object): void {
  r.apply(...([method, params] as ServerNotification));
}

beforeEach(() => {
  events = [];
});

describe("Roster", () => {
  it("applies events", () => {
    const r = roster([participant("a")]);
    apply(r, "participant_joined", { version: 6, participant: participant("b", { joinedAt: 2 }) });
    apply(r, "participant_updated", { version: 7, participant: participant("b", { name: "bee", joinedAt: 2 }) });
    apply(r, "participant_left", { version: 8, id: "a", reason: "timeout" });
    apply(r, "room_updated", { version: 9, room: { name: "r", createdAt: 1, limit: 7, locked: true, version: 9 } });
    expect(events.filter((e) => e !== "changed")).toEqual(["joined b", "updated b>bee", "left a timeout"]);
    expect([...r.participants.keys()]).toEqual(["b"]);
    expect(r.info).toEqual({
      name: "r",
      version: 9,
      createdAt: 1,
      limit: 7,
      locked: true,
      inviting: false,
      quality: 128,
    });
  });

  it("knows whether the room is recorded", () => {
    const r = roster([participant("a")]);
    const room = { name: "r", createdAt: 1, limit: 50, locked: false, inviting: false, quality: 64 };
    const recording = { id: "x", by: { id: "a", name: "a" }, since: 1 };
    apply(r, "room_updated", { version: 6, room: { ...room, recording } });
    expect(r.info.recording).toEqual(recording);
    apply(r, "room_updated", { version: 7, room });
    expect(r.info).toEqual(room);
  });

  it("returns a new map on each change, for identity comparison", () => {
    const r = roster([participant("a")]);
    const before = r.participants;
    apply(r, "participant_joined", { version: 6, participant: participant("b") });
    expect(r.participants).not.toBe(before);
    expect(before.size).toBe(1);
  });

  it("ignores known versions and unrelated notifications", () => {
    const r = roster([participant("a")]);
    apply(r, "participant_left", { version: 5, id: "a", reason: "left" });
    apply(r, "something_new", {});
    expect(events).toEqual([]);
  });

  it("requests one snapshot on a gap, and ignores events until it arrives", () => {
    const r = roster([participant("a")]);
    apply(r, "participant_left", { version: 7, id: "a", reason: "left" });
    apply(r, "participant_left", { version: 6, id: "a", reason: "left" });
    expect(events).toEqual(["gap"]);
    expect(r.participants.size).toBe(1);

    r.reset({
      name: "r",
      version: 8,
      createdAt: 1,
      limit: 50,
      locked: false,
      inviting: false,
      quality: 128,
      participants: [participant("b"), participant("c", { joinedAt: 2 })],
    });
    expect(events).toEqual(["gap", "left a left", "joined b", "joined c", "changed"]);
    apply(r, "participant_left", { version: 8, id: "b", reason: "left" }); // was in the snapshot
    apply(r, "participant_left", { version: 9, id: "b", reason: "left" });
    expect([...r.participants.keys()]).toEqual(["c"]);
  });

  it("requests another snapshot if the first failed", () => {
    const r = roster([]);
    apply(r, "participant_left", { version: 7, id: "a", reason: "left" });
    r.snapshotFailed();
    apply(r, "participant_left", { version: 8, id: "a", reason: "left" });
    expect(events).toEqual(["gap", "gap"]);
  });

  it("reports no joins or leaves when the room was recreated", () => {
    const r = roster([participant("a")]);
    r.reset(
      {
        name: "r",
        version: 1,
        createdAt: 2,
        limit: 50,
        locked: false,
        inviting: false,
        quality: 128,
        participants: [participant("z")],
      },
      true,
    );
    expect(events).toEqual(["changed"]);
  });

  it("applies a batch that overlaps known state", () => {
    const r = roster([participant("a"), participant("b"), participant("c")]);
    const group = {
      after: 3,
      version: 9,
      joined: [participant("c"), participant("d")],
      updated: [participant("a", { name: "ann" })],
      left: [
        { id: "b", reason: "left" },
        { id: "never seen", reason: "timeout" },
      ],
    };
    apply(r, "participants", group);
    expect(events).toEqual(["joined d", "updated a>ann", "left b left", "changed"]);
    expect([...r.participants.keys()]).toEqual(["a", "c", "d"]);

    events = [];
    apply(r, "participants", group);
    expect(events).toEqual([]);
    apply(r, "participants", { ...group, after: 10, version: 12 });
    expect(events).toEqual(["gap"]);
  });

  it("does not report an update that changes nothing", () => {
    const r = roster([participant("a")]);
    apply(r, "participant_updated", { version: 6, participant: participant("a") });
    expect(events).toEqual(["changed"]);
  });
});
