import type { MissingCaption } from "@hubbub/client";

/** Gaps, captions in calls, and caption settings. Loaded with the views that use them. */
export const captionViews = {
  missing: {
    slow: "Caption missing: it took too long",
    failed: "Caption missing: transcription failed",
    quota: "Caption missing: quota used up",
    unrecognized: "Speech not recognized",
    interrupted: "Caption interrupted",
    music: "Not captioned: music mode is on",
    screen_audio: "Screen audio isn’t captioned",
    not_captioned: "Speech not captioned",
    disconnected: "Your connection was interrupted. Some captions may be missing.",
  } satisfies Record<MissingCaption["missing"], string>,
  notTranscribed: "Speech not transcribed",
  call: {
    waiting: "In a call, captions come from the speaker’s own device.",
    asked: (name: string) => `Waiting for ${name} to allow captions of their speech.`,
    installing: (name: string) => `Preparing captions on ${name}’s device…`,
    unsupported: (name: string) => `No captions: ${name}’s browser can’t caption their speech. You can use the chat.`,
    off: (name: string) => `No captions: ${name} isn’t captioning their speech. You can ask them in the chat.`,
    wanted: (name: string) =>
      `${name} turned on captions. Your device can caption your speech, without sending audio to a speech service.`,
    cannot: (name: string) =>
      `${name} turned on captions, but this browser can’t caption your speech. Use the chat, or Chrome on a computer.`,
  },
  settings: {
    open: "Caption settings",
    spoken: "Language you speak",
    spokenHint: "Used to caption and transcribe your speech. Captions aren’t translated.",
    sameAsRoom: "Same as the room",
    device: "Caption my speech on this device",
    deviceHint:
      "For calls and rooms that the server doesn’t transcribe, while someone has captions on and you’re unmuted. No audio goes to a speech service.",
    noDevice: "This browser can’t caption your speech in calls and encrypted rooms. Chrome on a computer can.",
    room: "For everyone in this room",
    roomLanguage: "Room’s caption language",
    roomLanguageHint: "For speakers who haven’t chosen their own.",
    serverDefault: "Automatic",
    vocabulary: "Caption vocabulary",
    vocabularyHint: "Names and terms that captions should spell correctly, separated by commas.",
    saved: "Caption settings saved.",
  },
};
