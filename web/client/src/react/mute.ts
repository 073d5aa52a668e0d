import { State } from "./state.js";

const KEY = "hubbub-react muted";

/** Whether the next room or call starts muted. It lasts as long as the tab, also across a reload. */
export class Mute extends State<boolean> {
  constructor() {
    super(false); // as rendered by a server
    try {
      super.set(sessionStorage.getItem(KEY) === "yes");
    } catch {
      // There is no storage, or it is blocked.
    }
  }

  override set(muted: boolean): void {
    super.set(muted);
    try {
      sessionStorage.setItem(KEY, muted ? "yes" : "no");
    } catch {
      // It then lasts as long as the provider.
    }
  }
}
