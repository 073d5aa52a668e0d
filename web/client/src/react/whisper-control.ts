import type { Client } from "../client.js";
import { toHubbubError } from "../core/errors.js";
import type { User } from "../core/protocol.js";
import type { Aside } from "../media/asides.js";
import type { Room } from "../room.js";
import type { VoiceController } from "../voice/controller.js";
import type { Failure } from "../voice/types.js";
import { Holders, State } from "./state.js";

/** Milliseconds between two attempts to reach the recipients. */
const RETRY = 1_500;

/** A voice whisper to the user, or a reply in their own. */
export interface IncomingVoiceWhisper {
  /** Pass it to `press` to reply. */
  readonly id: string;
  /** Who has opened it. */
  readonly from: User;
  /** The others who are speaking in it now. */
  readonly speakers: readonly User[];
  /** The others who would hear a reply. */
  readonly people: readonly User[];
}

export interface VoiceWhispersState {
  /** The user IDs that `press` speaks to. They outlast a change of room. */
  readonly recipients: readonly string[];
  /** The recipients who are connected. */
  readonly reached: readonly User[];
  /** Between `press` and `release`, while the room hears nothing of the user. */
  readonly held: boolean;
  /** Who hears the user's voice whisper now. */
  readonly audience: readonly User[];
  readonly incoming: readonly IncomingVoiceWhisper[];
  /** Why the recipients were refused, or why the last press was not heard. */
  readonly error?: Failure | undefined;
}

/** A press, and the room whose microphone it withholds. */
interface Hold {
  readonly aside: Aside;
  readonly withholds: Room | undefined;
}

/**
 * A provider's voice whispers. It fails closed: if a press cannot withhold the microphone, or its release cannot be
 * observed, the user is muted.
 */
export class WhisperControl extends State<VoiceWhispersState> {
  readonly #holders = new Holders(() => this.#stop());
  readonly #client: Client;
  readonly #voice: VoiceController<Room>;
  #stops: (() => void)[] = [];
  #room: Room | undefined;
  #own: Aside | undefined;
  #incoming: readonly Aside[] = [];
  #hold: Hold | undefined;
  /** Outdates a `begin` that is under way. */
  #attempts = 0;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(client: Client, voice: VoiceController<Room>) {
    super({ recipients: [], reached: [], held: false, audience: [], incoming: [] });
    this.#client = client;
    this.#voice = voice;
  }

  /** An effect. Voice whispers are accepted only while a component can show them. */
  hold(): () => void {
    if (this.#stops.length === 0) this.#start();
    return this.#holders.hold();
  }

  readonly setRecipients = (recipients: readonly string[]): void => {
    if (String(recipients) === String(this.get().recipients)) return;
    this.#update({ recipients: [...recipients], error: undefined });
    void this.#begin();
  };

  /** Speaks to the recipients, or replies in the incoming whisper with the ID `replyTo`. Any event may be passed. */
  readonly press = (replyTo?: unknown): void => {
    if (this.#hold || this.#stops.length === 0) return;
    const { room } = this.#voice;
    const chosen =
      typeof replyTo === "string" ? [this.#own, ...this.#incoming].find((one) => one?.id === replyTo) : this.#own;
    const hold = { aside: chosen ?? this.#client.asides.nobody(), withholds: room?.microphone ? room : undefined };
    this.#hold = hold;
    hold.aside.speak().then(
      () => this.#update(),
      (cause: unknown) => this.#hold === hold && this.#update({ error: toHubbubError(cause) }),
    );
    this.#muteUnlessWithheld();
    this.#update({ error: undefined });
  };

  readonly release = (): void => {
    void this.#hold?.aside.stop();
    this.#hold = undefined;
    this.#update();
  };

  #start(): void {
    const { asides } = this.#client;
    const listened = asides.listens;
    const interrupt = () => this.#interrupt();
    asides.listens = true;
    // A window without the focus gets no `keyup`.
    window.addEventListener("blur", interrupt);
    this.#room = this.#voice.room;
    this.#stops = [
      () => (asides.listens = listened),
      () => window.removeEventListener("blur", interrupt),
      this.#voice.on("changed", () => this.#voiceChanged()),
      this.#client.on("aside", (aside) => this.#accept(aside)),
    ];
    void this.#begin();
  }

  #stop(): void {
    this.#interrupt();
    for (const stop of this.#stops.splice(0)) stop();
    if (!this.#client.asides.listens) for (const aside of this.#incoming) aside.disconnect();
    this.#incoming = [];
    this.#dropOwn();
    this.set(this.initial);
  }

  #interrupt(): void {
    if (!this.#hold) return;
    this.#mute();
    this.release();
  }

  #voiceChanged(): void {
    this.#muteUnlessWithheld();
    if (this.#voice.room === this.#room) return;
    this.#room = this.#voice.room;
    void this.#begin();
  }

  #muteUnlessWithheld(): void {
    const isWithheld = this.#hold?.withholds !== undefined && this.#hold.withholds === this.#voice.seat?.room;
    if (this.#hold && !isWithheld) this.#mute();
  }

  #mute(): void {
    if (this.#voice.seat?.talks) this.#voice.setMuted(true).catch(() => undefined); // it is muted locally at once
  }

  #accept(aside: Aside): void {
    this.#incoming = [...this.#incoming, aside];
    aside.on("changed", () => this.#update());
    this.#update();
  }

  /** Connects to the recipients ahead of a press, so that its first syllable is not lost. */
  async #begin(): Promise<void> {
    this.#dropOwn();
    const attempt = this.#attempts;
    const { recipients } = this.get();
    const isWanted = recipients.length > 0 && this.#room !== undefined && this.#stops.length > 0;
    if (!isWanted) return;
    try {
      const aside = await this.#client.asides.begin(recipients);
      if (attempt !== this.#attempts) return aside.leave();
      this.#own = aside;
      aside.on("changed", () => this.#ownChanged(aside));
      this.#ownChanged(aside);
    } catch (cause) {
      if (attempt !== this.#attempts) return;
      const error = toHubbubError(cause);
      // 409: the server does not have the user back in the room yet.
      const isRefused = error.code >= 400 && error.code < 500 && error.code !== 409 && error.code !== 429;
      if (isRefused) this.#update({ recipients: [], error });
      else this.#beginLater();
    }
  }

  #beginLater(): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => void this.#begin(), RETRY);
  }

  #dropOwn(): void {
    const own = this.#own;
    this.#attempts++;
    clearTimeout(this.#timer);
    this.#own = undefined;
    own?.leave();
  }

  #ownChanged(aside: Aside): void {
    if (aside === this.#own && aside.ended) this.#beginLater();
    this.#update();
  }

  #update(change: Partial<VoiceWhispersState> = {}): void {
    const others = (aside: Aside | undefined) =>
      aside?.connected ? aside.people.filter(({ id }) => id !== this.#client.user?.id) : [];
    const describe = (aside: Aside): IncomingVoiceWhisper => ({
      id: aside.id,
      from: aside.from,
      speakers: others(aside).filter(({ speaking }) => speaking),
      people: others(aside),
    });
    this.#incoming = this.#incoming.filter(({ ended }) => !ended);
    const replies = this.#own && others(this.#own).some(({ speaking }) => speaking) ? [this.#own] : [];
    this.set({
      ...this.get(),
      ...change,
      reached: others(this.#own),
      held: this.#hold !== undefined,
      audience: this.#hold?.aside.audience ?? [],
      incoming: [...replies, ...this.#incoming].map(describe),
    });
  }
}
