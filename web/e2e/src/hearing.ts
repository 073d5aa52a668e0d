import { expect } from "@playwright/test";
import { strangers } from "./strangers.ts";

/** A participant that can report the tones it hears. */
export interface Listener {
  readonly name: string;
  heard(): Promise<number[]>;
}

/**
 * Waits until exactly these tones are heard, then checks the next audio window for unexpected tones. It does not
 * recheck the expected ones, because machine load can stall a page for longer than a window.
 */
export async function expectToHear(listener: Listener, tones: number[]): Promise<void> {
  const expected = [...tones].sort((a, b) => a - b);
  const says = `${listener.name} hears ${expected.join(", ") || "nothing"}`;
  await expect.poll(() => listener.heard(), { message: says, intervals: [50] }).toEqual(expected);
  expect(await strangers(() => listener.heard(), expected), `${says}, and nothing else`).toEqual([]);
}

/** Waits until each participant hears exactly the others. */
export async function expectToHearEachOther(...people: (Listener & { readonly tone: number })[]): Promise<void> {
  await Promise.all(
    people.map((listener) =>
      expectToHear(
        listener,
        people.filter((other) => other !== listener).map(({ tone }) => tone),
      ),
    ),
  );
}
