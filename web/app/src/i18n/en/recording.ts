/** Recordings of rooms: while they run, and afterwards. */
export const recording = {
  start: "Start recording",
  stop: "Stop recording",
  askTitle: "Record this room?",
  askText:
    "Everyone will be notified, including people who join later. The recording will appear in the chat when you stop.",
  yes: "Record",
  on: "Recording",
  /** Who has begun it. */
  by: (name: string) => `${name} is recording`,
  /** Before one comes in. */
  before: "This room is being recorded.",
  begins: (name: string) => `${name} started recording. You aren’t recorded while muted.`,
  ownBegins: "Recording started. Everyone has been notified.",
  runs: (name: string) => `This room is being recorded by ${name}. Stay muted if you don’t want to be recorded.`,
  over: "Recording stopped. It will appear in the chat.",
  discarded: "Recording stopped and was deleted, because this room no longer keeps messages.",
  interrupted: "The server restarted, and recording has stopped. What was recorded until then will appear in the chat.",
  again: "Start recording again",
  player: "Recording player",
  title: "Recording",
  end: {
    stopped: "",
    empty: "",
    long: "Recording stopped at the time limit.",
    full: "Recording stopped because storage is full.",
    lost: "Recording was interrupted by a server restart.",
  },
  nobody: "No one spoke.",
  screen: (name: string) => `${name}’s screen`,
  /** Of a button that has one hear a single speaker, or everyone again. */
  only: (name: string) => `Play only ${name}`,
  everyone: "Play everyone",
  skip: "Skip silence",
  download: "Download recording",
  tracks: "All tracks (ZIP)",
  downloadAll: "Download all tracks as a ZIP file",
  downloadOf: (name: string) => `Download ${name}’s track`,
  speaking: (names: string) => `${names} speaking`,
  failed: "Couldn’t load the recording.",
  unplayable: "This browser can’t play the recording. Download it instead.",
};
