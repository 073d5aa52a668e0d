import { expect, test } from "vitest";
import { initials } from "../src/text/initials";
import { givenNameOf, isOnHold } from "../src/text/phone-caller";

test("only a phone caller can be on hold", () => {
  const attributes = { hold: "yes" };
  expect(isOnHold({ user: "phone:0a", attributes })).toBe(true);
  expect(isOnHold({ user: "phone:0a", attributes: {} })).toBe(false);
  expect(isOnHold({ user: "ada", attributes })).toBe(false);
});

test("a caller's default name is no given name", () => {
  const names = ["☎ …1234", "☎ …1234 (2)", "☎ #K7Q", "☎ #1 fan", "☎ Dr. Wu"];
  expect(names.map(givenNameOf)).toEqual(["", "", "", "#1 fan", "Dr. Wu"]);
  expect(new Set(names.map(initials))).toEqual(new Set(["☎"]));
});
