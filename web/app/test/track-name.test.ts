import { expect, test } from "vitest";
import { isScreenTrack } from "../src/recordings/track-name";

test.each([
  ["ada", false, false],
  ["ada", true, true],
  ["stream:1", true, false],
])("a track of %s with screen %s is named as a screen: %s", (id, screen, named) =>
  expect(isScreenTrack({ user: { id, name: "" }, ...(screen && { screen }) })).toBe(named),
);
