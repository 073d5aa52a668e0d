import type { Participant } from "@hubbub/client";
import { SvelteSet } from "svelte/reactivity";
import type { VoiceRoom } from "../app/voice-client";
import type { LargeRoomLayout } from "./large-room-layout.svelte";

/** Throttles roster updates in large rooms. */
const throttleMs = 250;

export interface RosterOptions {
  /** Whether the local microphone is muted, which is known before the server confirms it. */
  readonly isMuted: () => boolean;
  /** Called after each update of `people`. */
  readonly onUpdate: (people: readonly Participant[]) => void;
}

/** The participants of a joined room, and their voice activity. */
export class Roster {
  /** The local participant first, then in join order. Empty until `subscribe`. */
  people = $state.raw<readonly Participant[]>([]);
  self: Participant;
  /** Ids of participants in a voice whisper, if the room shows them. */
  readonly whispering = new SvelteSet<string>();

  /** Ids of participants with voice activity, audible or not. */
  readonly #speaking = new SvelteSet<string>();
  readonly #room: VoiceRoom;
  readonly #layout: LargeRoomLayout;
  readonly #options: RosterOptions;
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(room: VoiceRoom, layout: LargeRoomLayout, options: RosterOptions) {
    this.#room = room;
    this.#layout = layout;
    this.#options = options;
    this.self = $state.raw(room.self);
  }

  /** Reads the participants and tracks them. Returns the functions that stop it. */
  subscribe(): (() => void)[] {
    const room = this.#room;
    this.#read();
    // Their `speaking` events fired before we subscribed.
    for (const { id } of this.people) if (room.isSpeaking(id)) this.#onSpeaking(id);
    return [
      () => clearTimeout(this.#timer),
      room.on("participants", () => this.#onChanged()),
      room.on("participantUpdated", (person, before) => {
        if (before.role === "listener" && person.role !== "listener") this.#layout.promote(person.id);
      }),
      room.on("speaking", (id, speaking) => {
        if (speaking) this.#onSpeaking(id);
        else this.#speaking.delete(id);
      }),
      room.on("whispering", (id, whispering) => {
        if (whispering) this.whispering.add(id);
        else this.whispering.delete(id);
      }),
    ];
  }

  /** Whether the local participant is listen-only. */
  get listener(): boolean {
    return this.self.role === "listener";
  }

  /** The audible speakers, in the order of `people`. */
  get speakers(): Participant[] {
    const active = [...this.#speaking].flatMap((id) => this.person(id) ?? []);
    return active.filter((person) => this.isSpeaking(person)).sort((a, b) => this.#compare(a, b));
  }

  person(id: string): Participant | undefined {
    void this.people; // track the roster, but use the room's map for the lookup
    return this.#room.participants.get(id);
  }

  /** Whether the participant is audible. Voice activity while muted or listen-only does not count. */
  isSpeaking(person: Participant): boolean {
    if (!this.#speaking.has(person.id) || person.role === "listener") return false;
    return person.id === this.self.id ? !this.#options.isMuted() : !person.muted;
  }

  /** The participant's audio level. It is 0 for a local participant who is inaudible. */
  level(id: string): number {
    return id === this.self.id && (this.#options.isMuted() || this.listener) ? 0 : this.#room.level(id);
  }

  #onSpeaking(id: string): void {
    this.#speaking.add(id);
    const person = this.person(id);
    if (person && this.isSpeaking(person)) this.#layout.promote(id);
  }

  #onChanged(): void {
    if (!this.#layout.active) return this.#read();
    // Local changes are not throttled.
    this.self = this.#room.self;
    this.#timer ??= setTimeout(() => this.#read(), throttleMs);
  }

  #read(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const { self, participants } = this.#room;
    this.self = self;
    const others = [...participants.values()].filter((person) => person.id !== self.id);
    this.people = [self, ...others.sort((a, b) => this.#compare(a, b))];
    this.#layout.update(this.people);
    this.#options.onUpdate(this.people);
    for (const id of this.#speaking) if (!participants.has(id)) this.#speaking.delete(id);
  }

  /** The local participant first, then in join order. */
  #compare(a: Participant, b: Participant): number {
    const own = Number(b.id === this.self.id) - Number(a.id === this.self.id);
    return own || a.joinedAt - b.joinedAt || (a.id < b.id ? -1 : 1);
  }
}
