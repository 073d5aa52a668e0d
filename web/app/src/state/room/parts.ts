import type { SpeakingRings } from "../../audio/speaking-rings";
import type { Announcer } from "../app/announcer.svelte";
import type { RoomCaptions } from "./captions.svelte";
import type { CaptureNotices } from "./capture-notices.svelte";
import type { HostActions } from "./host-actions";
import type { IdleMonitor } from "./idle.svelte";
import type { LargeRoomLayout } from "./large-room-layout.svelte";
import type { OwnActions } from "./own-actions";
import type { Permissions } from "./permissions";
import type { RoomChat } from "./room-chat.svelte";
import type { RoomInfo } from "./room-info.svelte";
import type { Roster } from "./roster.svelte";
import type { Soundboard } from "./soundboard.svelte";
import type { SpeakingPermission } from "./speaking-permission.svelte";
import type { Transport } from "./transport.svelte";
import type { Video } from "./video.svelte";
import type { VoiceWhispers } from "./voice-whispers.svelte";
import type { Voice } from "./voice.svelte";
import type { Volumes } from "./volumes";
import type { Watching } from "./watching.svelte";

/** The state of a joined room or call, by job. Components get each part with `useRoomPart`. */
export interface RoomParts {
  readonly roomInfo: RoomInfo;
  readonly roster: Roster;
  readonly layout: LargeRoomLayout;
  readonly transport: Transport;
  readonly permissions: Permissions;
  readonly speakingPermission: SpeakingPermission;
  readonly hostActions: HostActions;
  readonly ownActions: OwnActions;
  readonly chat: RoomChat;
  readonly voice: Voice;
  readonly video: Video;
  readonly watching: Watching;
  readonly whispers: VoiceWhispers;
  readonly volumes: Volumes;
  readonly rings: SpeakingRings;
  /** Undefined in calls. */
  readonly soundboard: Soundboard | undefined;
  readonly captions: RoomCaptions;
  readonly capture: CaptureNotices;
  readonly idle: IdleMonitor;
  readonly announcer: Announcer;
}
