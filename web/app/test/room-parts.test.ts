import { render } from "svelte/server";
import { expect, test } from "vitest";
import { provideRoomParts, useOptionalRoomPart, useRoomPart } from "../src/state/context";
import type { RoomParts } from "../src/state/room/parts";

const partsOf = (name: string) => ({ roomInfo: { name } }) as RoomParts;

/** Calls `use` during the initialization of a component. */
function inComponent<T>(current: () => RoomParts | null, use: () => T): T {
  let result!: T;
  const component = () => {
    provideRoomParts(current);
    result = use();
    return {};
  };
  void render(component, { context: new Map() }).body;
  return result;
}

test("a part follows a move, and outlasts the room only if it is required", () => {
  let parts: RoomParts | null = partsOf("tea");
  const getters = inComponent(
    () => parts,
    () => [useRoomPart("roomInfo"), useOptionalRoomPart("roomInfo")],
  );
  const names = () => getters.map((get) => get()?.name);
  expect(names()).toEqual(["tea", "tea"]);
  parts = partsOf("coffee");
  expect(names()).toEqual(["coffee", "coffee"]);
  parts = null;
  expect(names()).toEqual(["coffee", undefined]);
});

test("a required part is an error outside a room", () => {
  const use = () => useRoomPart("voice");
  expect(() => inComponent(() => null, use)).toThrow("needs a joined room or call");
});
