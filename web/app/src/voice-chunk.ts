/** The entry of the chunk for rooms and calls; see `Chunks`. */
export { default as CallScreen } from "./calls/CallScreen.svelte";
export { default as Rings } from "./calls/Rings.svelte";
export { default as DeviceDialog } from "./dialogs/DeviceDialog.svelte";
export { default as Shortcuts } from "./dialogs/ShortcutsDialog.svelte";
export { default as MiniPlayer } from "./recordings/MiniPlayer.svelte";
export { default as Room } from "./room/Room.svelte";
export { default as TextRoom } from "./room/TextRoom.svelte";
export { default as Pages } from "./settings/Pages.svelte";
export { Session } from "./state/room/session.svelte";
export { followDevices } from "./state/room/device-follower.svelte";
export { default as SoundsBlocked } from "./ui/SoundsBlocked.svelte";
