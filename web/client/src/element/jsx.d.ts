// Declares <hubbub-room> for React 18 and 19. It is a declaration file because there TypeScript skips
// the augmentation of a module that is not installed.
import type { HubbubRoomEvents } from "./events.js";
import type { HubbubRoom } from "./hubbub-room.js";

/** React 19 listens to the event `people` for the prop `onpeople`. React 18 does not. */
type EventProps = { [K in keyof HubbubRoomEvents as `on${K}`]?: ((event: HubbubRoomEvents[K]) => void) | undefined };

interface HubbubRoomProps extends EventProps {
  server?: string | undefined;
  room?: string | undefined;
  "room-key"?: string | undefined;
  name?: string | undefined;
  /** A function needs React 19. In React 18, set the property through a ref. */
  token?: HubbubRoom["token"];
  "token-url"?: string | undefined;
  muted?: boolean | undefined;
  captions?: boolean | undefined;
  exclusive?: boolean | undefined;
  "follow-moves"?: boolean | undefined;
  "mute-after-absence"?: boolean | undefined;
  /** Needs React 19. In React 18, set the property through a ref. */
  client?: HubbubRoom["client"];
  /** React 18 does not map `className` for custom elements. */
  class?: string | undefined;
}

// @ts-ignore React may be installed without its types.
declare module "react" {
  namespace JSX {
    interface IntrinsicElements {
      // @ts-ignore These types exist only with React.
      "hubbub-room": DetailedHTMLProps<HTMLAttributes<HubbubRoom>, HubbubRoom> & HubbubRoomProps;
    }
  }
}
