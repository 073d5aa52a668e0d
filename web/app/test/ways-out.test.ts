import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

/**
 * Room keys are kept from the server by a check in the SDK's transports (docs/use/key-links.md). These tests list every
 * other place that can make a request. Add to a list only what sends no text that a user wrote.
 */
const web = join(import.meta.dirname, "../..");

/** For each file with matches, how many there are. */
function count(pattern: RegExp): Record<string, number> {
  const files = ["app/src", "app/worker", "client/src"].flatMap((root) =>
    readdirSync(join(web, root), { recursive: true, encoding: "utf8" }).map((file) => `${root}/${file}`),
  );
  const counts = files
    .filter((file) => /\.(ts|svelte|html)$/u.test(file) && !/\.test\.ts$|\/fixture\//u.test(file))
    .map((file) => {
      const code = readFileSync(join(web, file), "utf8").replace(/^\s*(?:\/\/|\/?\*).*$/gmu, "");
      return [file, code.match(pattern)?.length ?? 0] as const;
    });
  return Object.fromEntries(counts.filter(([, matches]) => matches > 0));
}

test("only the listed files use the network", () => {
  const network =
    /(?<![#\w])fetch\(|(?<![#.\w])dial\((?!\w+:)|sendBeacon|new (?:XMLHttpRequest|WebSocket|WebTransport|EventSource)\b|createDataChannel|\b(?:window\.open|openWindow|location\.(?:assign|replace))\(|location(?:\.href)? = ["'`]|location\.href = |<form[^>]*\baction=/gu;
  expect(count(network)).toEqual({
    // The checked transports.
    "client/src/connection/link.ts": 1,
    "client/src/connection/socket.ts": 2,
    "client/src/connection/http.ts": 1,
    "client/src/messaging/transfer.ts": 1,
    // A parameter named fetch.
    "client/src/encryption/encrypted-chat.ts": 1,
    // Fixed addresses.
    "client/src/element/origin.ts": 2,
    "client/src/media/connection-test.ts": 1,
    "client/src/media/socket/channel.ts": 1,
    "app/src/auto-reload.ts": 1,
    "app/src/audio/noise/model.ts": 1,
    "app/src/dialogs/RemoteControl.svelte": 1,
    "app/worker/offline.html": 1,
    // A room's address on this server, which `roomAddressOf` has found to hold no key.
    "app/src/chat/room-card/open-room.ts": 1,
    // The embedding page's own endpoint.
    "client/src/connection/token-url.ts": 1,
    // Addresses and IDs that came from the server.
    "app/src/account/OidcButton.svelte": 1,
    "app/src/audio/player.svelte.ts": 1,
    "app/src/files/InlineImage.svelte": 1,
    "app/src/recordings/decode.ts": 1,
    "app/worker/api.ts": 2,
    // The listen page, which has no room key and no text field.
    "app/src/listen/request.ts": 1,
    // The browser's own request, and a notification's target.
    "app/worker/worker.ts": 2,
  });
});

test("only the listed files have the browser load an address, which is a blob or came from the server", () => {
  expect(
    count(/\b(?:src|srcset|poster|ping)=(?:\{|"[^"]*\{)|\{src\}|\.src = |url\(["']?\$?\{|new Audio\([^)]/gu),
  ).toEqual({
    "app/src/audio/clip.ts": 1,
    "app/src/audio/echo.ts": 1,
    "app/src/audio/player.svelte.ts": 1,
    "app/src/broadcast/embed-code.ts": 1,
    "app/src/chat/LinkPreview.svelte": 1,
    "app/src/emoji/EmojiGlyph.svelte": 1,
    "app/src/files/AttachmentSummary.svelte": 1,
    "app/src/files/Attachments.svelte": 1,
    "app/src/files/ImageViewer.svelte": 2,
    "app/src/files/InlineImage.svelte": 1,
    "app/src/files/TrayList.svelte": 2,
    "app/src/files/uploads/measure.ts": 2,
    "app/src/listen/media-session.ts": 1,
    "app/src/listen/ogg.ts": 1,
    "app/src/recordings/track.ts": 2,
    "app/src/room/Tile.svelte": 1,
    "app/src/ui/Avatar.svelte": 1,
  });
});
