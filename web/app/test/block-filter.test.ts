import type { Caption, Conversation, Post } from "@hubbub/client";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { BlockFilter } from "../src/state/app/block-filter.svelte";
import { Video } from "../src/state/room/video.svelte";
import type { Entry } from "../src/text/timeline";
import { asRoom, fakePage, person, Room } from "./fakes";

const [ben, cy] = [
  { id: "u-ben", name: "Ben" },
  { id: "u-cy", name: "Cy" },
];
const filter = new BlockFilter(() => [cy]);
const entry = (user: string, more: Partial<Entry> = {}): Entry => ({
  key: "1",
  kind: "message",
  user,
  name: "",
  own: false,
  text: "secret",
  time: 1,
  delivery: "sent",
  seq: 1,
  ...more,
});

test("a blocked user's message has no content until it is revealed", () => {
  const message = entry(cy.id, { link: { title: "secret" }, files: [{ name: "secret" }] } as unknown as Entry);
  expect(filter.entry(message)).toMatchObject({ blocked: true, seq: 1 });
  expect(JSON.stringify(filter.entry(message))).not.toContain("secret");
  expect(filter.entry(message, true)).toBe(message);
});

test("a blocked user's reactions are not counted", () => {
  const reactions = [
    { emoji: "👍", count: 2, users: [ben.id, cy.id] },
    { emoji: "💩", count: 1, users: [cy.id] },
  ];
  expect(filter.entry(entry(ben.id, { reactions })).reactions).toEqual([{ emoji: "👍", count: 1, users: [ben.id] }]);
});

test("search results, previews and captions leave out a blocked user", () => {
  const files = [{ recording: { speakers: [{ user: ben }, { user: cy }] } }];
  const posts = [
    { from: ben },
    { from: ben, files, spoken: { speaker: 0 } },
    { from: ben, files, spoken: { speaker: 1 } },
    { from: cy },
  ] as unknown as Post[];
  expect(filter.posts(posts)).toEqual(posts.slice(0, 2));
  const previews = [ben, cy].map((from) => filter.conversation({ latest: { from } } as Conversation).latest);
  expect(previews).toEqual([{ from: ben }, undefined]);
  const captions = [{ user: ben }, { user: cy }, { user: ben, by: cy }] as Caption[];
  expect(filter.captions(captions)).toEqual([{ user: ben }]);
});

test("a blocked user's camera and screen are neither shown, offered nor requested", () => {
  const room = new Room();
  const presenter = person("cy", { camera: true, screen: true });
  const video = new Video(fakePage(), asRoom(room), () => [room.self, presenter], false, filter);
  video.choices.set(presenter, "screen", true);
  expect([video.screens, video.stoppedScreens]).toEqual([[], []]);
  for (const source of ["camera", "screen"] as const) {
    expect([video.of(presenter, source), video.status(presenter, source)]).toEqual([null, "off"]);
    expect(video.choices.watches(presenter, source)).toBe(false);
  }
});

const root = join(import.meta.dirname, "../src");
const sources = readdirSync(root, { recursive: true, encoding: "utf8" })
  .filter((name) => /\.(ts|svelte)$/u.test(name) && !/^(fixture|i18n)/u.test(name))
  .map((name) => [name, readFileSync(join(root, name), "utf8")] as const);

// Each file listed here passes what it reads through the filter. A new view gets its data from one of them.
test.each([
  ["the block list", /userState\??\.blocked/u, ["state/app/connection.svelte.ts"]],
  [
    "messages",
    /\.on\("(posts|messages?)"|(kept|timeline(\(.*\))?)[?!]?\.(posts|find\()|\.history\(|room\.messages/u,
    // The player only notices that its recording was deleted, and the outbox stores only the user's own messages.
    ["recordings/MiniPlayer.svelte", "state/room/chat.svelte.ts", "state/room/outbox.ts"],
  ],
  ["pins and typing", /\.pins\(\)|\.on\("typing"|kept[?!]?\.typing/u, ["state/room/chat.svelte.ts"]],
  ["search results", /conversations\??\.search\(/u, ["state/home/search.svelte.ts"]],
  ["the inbox", /conversations\??\.mentions\(/u, ["home/inbox/inbox.svelte.ts"]],
  [
    "the conversation list",
    /conversations\??\.list\b/u,
    ["state/app/connection.svelte.ts", "state/home/home.svelte.ts"],
  ],
  [
    "new messages",
    /\.on\("(post|whisper)"/u,
    ["state/app/connection.svelte.ts", "state/home/home.svelte.ts", "state/room/chat.svelte.ts"],
  ],
  ["video", /room\.videoOf\(/iu, ["state/room/video.svelte.ts"]],
  ["the watch list", /room\.watch\(/iu, ["state/room/watching.svelte.ts"]],
  [
    "captions",
    /\.on\("(?:caption|entries)"|room\.captions\.(?:lines|entries|pending)/u,
    ["state/room/captions.svelte.ts"],
  ],
])("nothing reads %s around the filter", (_, unfiltered, readers) => {
  const found = sources.filter(([, text]) => unfiltered.test(text)).map(([name]) => name);
  expect(found.sort()).toEqual(readers);
});
