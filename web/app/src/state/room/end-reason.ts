import type { EndReason } from "./navigation.svelte";

/** Maps the reason of a refusal or departure to the one that the app shows. */
export function endReason(reason: string): EndReason {
  switch (reason) {
    case "left":
    case "removed":
    case "room_closed":
    case "revoked":
    case "banned":
    case "replaced":
    case "room_full":
    case "locked":
    case "forbidden":
    case "unauthorized":
    case "flooding":
    case "key_required":
    case "wrong_key":
    case "key_changed":
    case "encryption_off":
    case "not_encrypted":
      return reason;
    case "unsupported":
      return "cannot_encrypt";
    case "unavailable":
    case "unreachable":
    case "disconnected":
    case "timeout":
    case "closed":
      return "unavailable";
    default:
      return "error";
  }
}
