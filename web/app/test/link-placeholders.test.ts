import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { LinkPlaceholders } from "../src/state/room/link-placeholders.svelte";
import type { Entry } from "../src/text/timeline";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const entry = (text: string, link?: Entry["link"]): Entry => ({
  key: "1",
  kind: "message",
  user: "u1",
  name: "Ada",
  own: false,
  text,
  time: 0,
  delivery: "sent",
  ...(link && { link }),
});
const text = "see https://www.example.org/tea/ and https://example.com";
const link = { url: "https://www.example.org/tea/", title: "Tea", site: "Leaves" };

it("reserves space for a new message's first link until its preview arrives", () => {
  const places = new LinkPlaceholders();
  expect(places.of(entry(text))).toBeUndefined();
  places.reserve(entry(text));
  expect(places.of(entry(text))).toEqual({
    url: "https://www.example.org/tea/",
    site: "example.org",
    title: "example.org/tea",
  });
  places.fill([entry(text, link)]);
  expect(places.of(entry(text, link))).toEqual(link);
  expect(places.of(entry(text)), "it was removed").toBeUndefined();
});

it("reserves nothing for messages without a link", () => {
  const places = new LinkPlaceholders();
  places.reserve(entry("tea at four"));
  expect(places.of(entry("tea at four"))).toBeUndefined();
  places.reserve(entry("www.example.org"));
  expect(places.of(entry("www.example.org"))?.url).toBe("https://www.example.org/");
});

it("drops an expired placeholder once it is off screen", () => {
  const places = new LinkPlaceholders();
  places.reserve(entry(text));
  places.unseen("1");
  expect(places.of(entry(text))).toBeDefined();
  vi.advanceTimersByTime(16_000);
  expect(places.of(entry(text)), "it is in view").toBeDefined();
  places.unseen("1");
  expect(places.of(entry(text))).toBeUndefined();
});
