import { expect, test } from "vitest";
import { continues, providesName, subjectOf } from "../src/element/credentials.js";
import { OwnName } from "../src/encryption/own-name.js";

const code = "bcdefhijkmnBCDEFHIJKLMN";

test("the element treats an invite code as an invitation", () => {
  expect(providesName(code)).toBe(false);
  expect(continues(subjectOf(undefined), code)).toBe(true);
  expect(continues(subjectOf(code), "BCDEFHIJKLMNbcdefhijkmn")).toBe(true);
});

test("the server cannot name the guest of an invite code in an encrypted room", () => {
  const own = new OwnName(() => ({ name: "Gus", token: code, signedIn: false }));
  expect(own.resolve("Ada")).toBe("Gus");
});
