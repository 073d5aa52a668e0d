/** What a page tells its user. All people are user IDs. */
export interface Screen {
  /** The room or call that the user is in. */
  readonly room: string | undefined;
  /** The other participants, except those shown as reconnecting. */
  readonly names: readonly string[];
  readonly isListener: boolean;
  readonly muted: boolean;
  readonly camera: boolean;
  readonly screen: boolean;
  /** While the whisper key is held: who hears it. */
  readonly whisperTo: readonly string[] | undefined;
  /** The page says that it has turned the user's devices off after an absence. */
  readonly afterAbsence: boolean;
  readonly ringing: "incoming" | "outgoing" | undefined;
  /** A ring or a proposal to add somebody waits for the user's answer. */
  readonly rung?: boolean;
  /** The application has closed its client. */
  readonly closed: boolean;
  /** `Publishing.audience` of the library. */
  readonly audience: Readonly<Record<Source, readonly string[]>>;
}

export type Source = "microphone" | "camera" | "screen";

/** Whom a composer shows as the recipient of what is typed. */
export type Addressee = { readonly room: string } | { readonly user: string };

/** What a user can do on a page. No action waits for its result, and one that the page does not offer does nothing. */
export interface Page {
  screen(): Screen;
  join(room: string): void;
  leave(): void;
  /** `withCamera`: the camera is meant for the call. */
  call(user: string, withCamera: boolean): void;
  answer(withCamera: boolean): void;
  hangUp(): void;
  /** Rings a user into the room or call. */
  ring?(user: string): void;
  /** Joins the room of a ring, or approves a proposal. */
  acceptRing?(): void;
  toggleMute(): void;
  toggleDeafen(): void;
  pushToTalk(held: boolean): void;
  toggleWhisperTarget(user: string): void;
  whisperKey(held: boolean): void;
  toggleCamera(): void;
  toggleScreen(): void;
  /** Types into the composer, after choosing a private recipient if there is one. */
  type(text: string, privateTo: string | undefined): Addressee | undefined;
  escape(): void;
  send(): void;
  /** Closes the client, as an unmounting component does. */
  unmount(): void;
  mount(): void;
}

/** All but `library` use the voice controller. `element with client` is on a page that takes calls through the library. */
export type PageKind = "app" | "element" | "element with client" | "react" | "library";

/** The global that the bundle of the pages defines. */
export type OpenPage = (kind: PageKind, token: string, fetchToken: () => Promise<string>) => Page;
