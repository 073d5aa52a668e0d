import { withoutRoomKeys, type HubbubError, type UserState } from "@hubbub/client";
import { Language, preferredLocale } from "../../i18n/language.svelte";
import { QuietHoursPolicy } from "../../notifications/platform/quiet-hours.svelte";
import { forgetToken, type TokenClaims } from "../../text/access-token";
import { toName } from "../../text/display-name";
import { newcomerMessage } from "../../text/newcomer";
import { Trays } from "../../files/uploads/trays";
import { Camera } from "./camera.svelte";
import { Confirmation } from "./confirmation.svelte";
import { Devices } from "./devices.svelte";
import { Drafts } from "./drafts";
import { KeyConsent } from "./key-consent";
import { Microphone } from "./microphone.svelte";
import type { People } from "./people.svelte";
import { Preferences } from "./preferences.svelte";
import { TabMemory } from "./tab-memory";
import { RoomTitles } from "./room-titles.svelte";
import { Toasts } from "./toasts.svelte";

export type Dialog = "shortcuts" | "microphone" | "camera";

/** Page-wide state that is independent of the current screen and of the server. */
export class Page {
  readonly preferences = new Preferences();
  readonly language = new Language(() =>
    this.preferences.locale === "auto" ? preferredLocale(navigator.languages) : this.preferences.locale,
  );
  readonly microphone = new Microphone(this.preferences);
  readonly camera = new Camera("camera", this.preferences);
  readonly devices = new Devices();
  readonly toasts = new Toasts();
  readonly confirmation = new Confirmation();
  readonly keyConsent = new KeyConsent(this.confirmation, this.language);
  readonly titles = new RoomTitles();
  readonly quiet = new QuietHoursPolicy();
  readonly drafts = new Drafts(() => this.claims !== null);
  readonly trays = new Trays();
  readonly memory = new TabMemory();
  readonly keys = this.memory.keys;
  readonly dialog = $state<{ open: Dialog | null }>({ open: null });

  /** Users' names as plain text, for state classes. The app replaces it by its `People`. */
  labels: Pick<People, "label" | "loaded" | "of"> = {
    label: ({ name }) => name,
    loaded: () => Promise.resolve(),
    of: () => undefined,
  };

  /** The signed-in account's name; empty for guests. */
  accountName = $state("");
  /** The lobby opens no device by itself: the user has signed out or gone elsewhere, or a frame's token was replaced. */
  leavesDevicesOff = false;
  /** The server has rejected a user's access token, as opposed to an invitation. */
  tokenExpired = $state(false);

  /** The access token's claims; null without a token. */
  claims = $state.raw<TokenClaims | null>(null);

  constructor(claims: TokenClaims | null) {
    this.claims = claims;
    this.microphone.onfilterfailed = () => this.toasts.show(this.language.t.voice.noiseFailed);
    this.microphone.oninputfailed = () => this.toasts.show(this.language.t.input.failed);
  }

  /** Discards an access token that the server rejected. */
  discardToken(): void {
    this.tokenExpired ||= this.claims?.name !== undefined;
    this.claims = null;
    forgetToken();
  }

  /** The user's normalized display name. */
  get name(): string {
    return toName(withoutRoomKeys(this.claims?.name ?? (this.accountName || this.preferences.name)));
  }

  /** The label of the push-to-talk key or mouse button. */
  get talkKeyName(): string {
    const { controls, shortcuts } = this.language.t;
    const { code, name } = this.preferences.talkKey;
    const buttons: Partial<Record<string, string>> = controls.mouseButtons;
    return buttons[code.replace("Mouse", "")] ?? (name || shortcuts.space);
  }

  /** The hint that names the push-to-talk key. */
  get talkHint(): string {
    const { controls } = this.language.t;
    const key = this.talkKeyName;
    return this.preferences.talkMode === "toggle" ? controls.pressToTalk(key) : controls.holdToTalk(key);
  }

  /** The notice for a timed-out user, with the end and the moderator's reason if they are known. */
  describeTimeout({ timeoutUntil: until, timeoutReason: reason }: Partial<UserState> = {}): string {
    const { t, when } = this.language;
    const notice = until ? t.safety.youAreTimedOut(when.end(until, Date.now())) : t.safety.inTimeout;
    return reason ? t.safety.withReason(notice, reason) : notice;
  }

  /** Awaits a request and shows a toast if it fails. */
  async attempt(request: Promise<unknown>): Promise<void> {
    try {
      await request;
    } catch (error) {
      const { account, keyLinks, room, safety } = this.language.t;
      const { reason, data, message } = error as Partial<HubbubError>;
      // The banner already reports the lost connection.
      if (reason === "disconnected" || reason === "closed") return;
      if (reason === "key_link") return this.toasts.show(keyLinks.notSent);
      if (data?.["blocked"]) return this.toasts.show(safety.unreachable);
      if (data?.["timeoutUntil"]) return this.toasts.show(safety.inTimeout);
      if (data?.["newcomer"]) return this.toasts.show(newcomerMessage(error as HubbubError, account.problem));
      if (reason === "forbidden") return this.toasts.show(message ? account.problem.refused(message) : room.notAllowed);
      this.toasts.show(reason === "rate_limited" ? room.rateLimited : room.failed);
    }
  }
}
