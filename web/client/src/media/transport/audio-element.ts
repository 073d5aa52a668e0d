/**
 * Adds an `<audio>` element to the document, since WebKit drops detached ones, and keeps it there.
 * Routers replace `<body>` or its children, and removal pauses a media element (HTML Standard,
 * "Playing the media resource"). Call it before adding other `pause` listeners, so that they find the
 * element playing again. Returns a function that stops and removes the element, which
 * `takeElement` may then hand out again.
 */
export function keepInDocument(element: HTMLAudioElement): () => void {
  const restore = () => {
    if (element.isConnected !== false) return;
    document.body?.append(element);
    element.play().catch(() => undefined); // it stays paused, which its owner reports
  };
  element.hidden = true;
  element.addEventListener("pause", restore);
  // It may have been removed while it was paused.
  element.addEventListener("play", restore);
  document.body?.append(element);
  return () => {
    element.removeEventListener("pause", restore);
    element.removeEventListener("play", restore);
    element.pause();
    element.srcObject = null;
    element.remove();
    recycleElement(element);
  };
}

/** Whether elements ignore `volume`, as on an iPhone (WebKit's `defaultVolumeLocked`). */
export function isVolumeLocked(): boolean {
  try {
    return new Audio().matches(":volume-locked");
  } catch {
    return false; // the selector is unknown
  }
}

/** Enough for a room's connection and a voice whisper. */
const MAX_SPARES = 16;
/**
 * Idle elements on the selected speaker. WebKit permits `setSinkId` only in a user gesture (w3c/mediacapture-output#84),
 * and new connections come without one. Like that permission, they belong to the document.
 */
const spares: HTMLAudioElement[] = [];

/** Returns an element, if possible one that already plays on `speaker`. */
export function takeElement(speaker: string): HTMLAudioElement {
  const at = speaker ? spares.findIndex(({ sinkId }) => sinkId === speaker) : -1;
  return at < 0 ? document.createElement("audio") : spares.splice(at, 1)[0]!;
}

function recycleElement(element: HTMLAudioElement): void {
  if (!element.sinkId || spares.length >= MAX_SPARES) return;
  for (const name of Object.keys(element.dataset)) delete element.dataset[name];
  element.muted = false;
  element.volume = 1;
  spares.push(element);
}

/** Prepares elements for `takeElement`. Call it in a user gesture. */
export function prepareElements(speaker: string): void {
  if (!speaker) return;
  while (spares.length < MAX_SPARES) spares.push(document.createElement("audio"));
  for (const spare of spares) if (spare.sinkId !== speaker) spare.setSinkId?.(speaker).catch(() => undefined);
}
