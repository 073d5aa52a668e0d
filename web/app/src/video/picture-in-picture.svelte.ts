import { mount, unmount, type Component } from "svelte";

/**
 * Document Picture-in-Picture, which TypeScript's types lack. Supported on desktop by Chromium and Edge 116 and Firefox
 * 151, but not by phones or Safari (MDN's browser-compat-data).
 */
interface DocumentPictureInPicture {
  requestWindow(options: { width: number; height: number }): Promise<Window>;
}
declare global {
  interface Window {
    readonly documentPictureInPicture?: DocumentPictureInPicture;
  }
}

/**
 * A picture-in-picture window. It renders a component with Document Picture-in-Picture, and falls back to a single
 * video in Safari and Chrome on Android.
 */
export class PictureInPicture {
  open = $state(false);
  #close = () => {};

  /** Whether it can render a component, and so needs no video. */
  static get supportsDocument(): boolean {
    return window.documentPictureInPicture !== undefined;
  }

  static get supported(): boolean {
    return PictureInPicture.supportsDocument || document.pictureInPictureEnabled;
  }

  /** Opens or closes the window. Call from a user gesture. `video` supplies the element for the fallback. */
  async toggle<Props extends Record<string, unknown>>(
    view: Component<Props>,
    props: Props,
    context: Map<unknown, unknown>,
    video: () => HTMLVideoElement | null,
  ): Promise<void> {
    if (this.open) return this.close();
    try {
      if (window.documentPictureInPicture)
        this.#openDocument(
          await window.documentPictureInPicture.requestWindow({ width: 400, height: 270 }),
          view,
          props,
          context,
        );
      else await this.#openVideo(video());
    } catch {
      // Refused, for example without a user gesture.
    }
  }

  close(): void {
    this.#close();
  }

  #openDocument<Props extends Record<string, unknown>>(
    pip: Window,
    view: Component<Props>,
    props: Props,
    context: Map<unknown, unknown>,
  ): void {
    const { documentElement: root, head, body } = pip.document;
    const own = document.documentElement;
    root.lang = own.lang;
    root.dataset["theme"] = own.dataset["theme"];
    // The window has no styles, and the CSP allows the page's stylesheets.
    for (const sheet of document.querySelectorAll('link[rel="stylesheet"], style'))
      head.append(pip.document.importNode(sheet, true));
    const component = mount(view, { target: body, props, context });
    this.open = true;
    this.#close = () => pip.close();
    pip.addEventListener(
      "pagehide",
      () => {
        this.#closed();
        void unmount(component);
      },
      { once: true },
    );
  }

  async #openVideo(video: HTMLVideoElement | null): Promise<void> {
    if (!video) return;
    await video.requestPictureInPicture();
    this.open = true;
    this.#close = () => void document.exitPictureInPicture().catch(() => {});
    video.addEventListener("leavepictureinpicture", () => this.#closed(), { once: true });
  }

  #closed(): void {
    this.open = false;
    this.#close = () => {};
  }
}

const windows = new WeakMap<object, PictureInPicture>();

/** A joined room's picture-in-picture window, which survives navigation within the app. */
export function pictureInPictureOf(room: object): PictureInPicture {
  let pip = windows.get(room);
  if (!pip) windows.set(room, (pip = new PictureInPicture()));
  return pip;
}
