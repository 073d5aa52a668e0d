import type { AuditEntry } from "@hubbub/client";
import { expect, test } from "vitest";
import { describeEntry } from "../src/admin/audit-text";
import { admin } from "../src/i18n/en/admin";

test.each([
  ["room.moderated", { action: "ban", reason: "spam" }, "Banned from a room", ["reason: spam"]],
  ["room.moderated", { action: "role", role: "host" }, "Participant moderated", ["action: role", "role: host"]],
  ["room.role_changed", { role: "banned" }, "Banned from a room", []],
  ["account.changed", { state: "disabled" }, "Account disabled", []],
  ["user.timeout", { duration: 3_600_000 }, "Timed out", ["duration: 1 hour"]],
  ["user.timeout", { duration: 0 }, "Timeout removed", []],
  ["room.changed", { slowMode: 60 }, "Room settings changed", ["slowMode: 1 minute"]],
  ["later.action", {}, "later.action", []],
])("%s with %j reads as %s", (action, given, label, details) => {
  expect(describeEntry({ action, details: given } as AuditEntry, admin.audit, "en")).toEqual({ label, details });
});
