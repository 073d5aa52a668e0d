import { expect, test } from "vitest";
import { dayRange } from "../src/admin/day-range";

test("a range includes both local days", () => {
  expect(dayRange("2027-01-31", "2027-01-31")).toEqual({
    since: new Date(2027, 0, 31).getTime(),
    until: new Date(2027, 1, 1).getTime(),
  });
});

test("empty and half-typed dates do not filter", () => {
  expect(dayRange("", "0202-01-31")).toEqual({});
});
