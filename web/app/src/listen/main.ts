/** The listen page: what a browser gets for `/v1/listen/ROOM?token=…`. It uses no framework, to stay small. */
import "./listen.css";
import { limitDrawnMarks } from "../ui/limit-drawn-marks";
import { CaptionFeed } from "./caption-feed";
import { CaptionView } from "./caption-view";
import { mediaSession } from "./media-session";
import { ogg } from "./ogg";
import { Player } from "./player";
import { StatusFeed } from "./status-feed";
import { element, View } from "./view";
import { controlVolume } from "./volume";
import { whep } from "./whep";
import { wordsFor } from "./words";

const params = new URLSearchParams(location.search);
const query = `?token=${encodeURIComponent(params.get("token") ?? "")}`;
const path = location.pathname;
const words = wordsFor([params.get("lang") ?? "", ...navigator.languages]);

const dark = matchMedia("(prefers-color-scheme: dark)");
const applyTheme = () => {
  document.documentElement.dataset.theme = params.get("theme") ?? (dark.matches ? "dark" : "light");
};
dark.addEventListener("change", applyTheme);
applyTheme();
limitDrawnMarks(document.body);

const audio = element("audio", HTMLAudioElement);
const video = element("video", HTMLVideoElement);
/** A flatter frame shows no video, and so downloads none. */
const flat = matchMedia("(max-height: 219px)");
const feed = new StatusFeed(`${path}/events${query}`);
const player = new Player(feed, {
  main: whep(path.replace("/v1/listen/", "/v1/whep/") + query, audio, () => (flat.matches ? undefined : video)),
  fallback: ogg(path + query, audio),
});
const view = new View(words);
const captions = new CaptionFeed(`${path}/captions${query}`);
const captionView = new CaptionView(words);
/** Captions have the room transcribed, so the address alone starts them only with Play. */
let captionsWanted: "no" | "with playback" | "now" = params.get("captions") === "1" ? "with playback" : "no";
const report = mediaSession(play, () => player.pause());
controlVolume(audio, words);

function play(): void {
  if (player.wanted) return;
  // Safari lets an element play later only if it was first started during a gesture.
  audio.srcObject = new MediaStream();
  audio.play().catch(() => undefined);
  player.play();
}

function toggle(): void {
  if (player.phase === "revoked") return;
  if (player.wanted) player.pause();
  else play();
}

/** The address keeps the choice, since the page stores nothing. */
function toggleCaptions(): void {
  captionsWanted = captionsWanted === "no" ? "now" : "no";
  if (captionsWanted === "no") params.delete("captions");
  else params.set("captions", "1");
  history.replaceState(null, "", `?${params}`);
  followVisibility();
  render();
}

function renderCaptions(): void {
  captionView.render(captions, captionsWanted !== "no");
}

function render(): void {
  renderCaptions();
  view.render(player, feed.status);
  report(document.title, player.wanted && player.phase !== "revoked");
}

/** A page that nobody sees or waits on sends no requests. */
function followVisibility(): void {
  if (document.hidden && !player.wanted) feed.close();
  else feed.open(player.wanted);
  if (captionsWanted === "now" ? player.wanted || !document.hidden : captionsWanted !== "no" && player.wanted)
    captions.open();
  else captions.close();
}

captions.onchange = renderCaptions;
let wasPaused = false;
feed.onchange = () => {
  // Captions that were refused during a pause start again with the audio, not at their next retry.
  if (wasPaused && !feed.status?.paused) captions.close();
  wasPaused = feed.status?.paused === true;
  player.update();
};
player.onchange = () => {
  if (player.phase !== "revoked") followVisibility();
  render();
};
document.addEventListener("visibilitychange", followVisibility);
document.addEventListener("fullscreenchange", render);
flat.addEventListener("change", () => !flat.matches && !player.reception?.codecs && player.restart());
addEventListener("online", () => {
  if (player.reception) return;
  feed.refresh();
  player.restart();
});
addEventListener("pagehide", () => player.pause());
// The system pauses the element when headphones are unplugged.
audio.addEventListener(
  "pause",
  () => player.reception && audio.paused && !audio.ended && !audio.error && player.pause(),
);

element("#play", HTMLElement).addEventListener("click", toggle);
element("#cc", HTMLElement).addEventListener("click", toggleCaptions);
element("#fullscreen", HTMLElement).addEventListener("click", () => view.toggleFullscreen());
video.addEventListener("dblclick", () => view.toggleFullscreen());
addEventListener("keydown", (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey || event.repeat) return;
  const key = event.key.toLowerCase();
  if (key === "k" || (key === " " && !(event.target instanceof HTMLButtonElement))) toggle();
  else if (key === "m") audio.muted = !audio.muted;
  else if (key === "c") toggleCaptions();
  else if (key === "f") view.toggleFullscreen();
  else return;
  event.preventDefault();
});

followVisibility();
render();
