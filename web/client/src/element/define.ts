import { HubbubRoom } from "./hubbub-room.js";

/** Registers the element, unless another copy of this module has. */
export function define(): void {
  if (typeof customElements !== "undefined" && !customElements.get("hubbub-room"))
    customElements.define("hubbub-room", HubbubRoom);
}
