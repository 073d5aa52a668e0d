/** Browser client for Hubbub voice and video rooms. Start with `Client`. */
export { Client } from "./client.js";
export { Room } from "./room.js";
export type { Publishing } from "./publishing.js";
export { Aside, Asides } from "./media/asides.js";
export type { AsideEvents } from "./media/asides.js";
export { Conversations } from "./messaging/conversations.js";
export type { ConversationChange, ConversationsEvents, SearchOptions, With } from "./messaging/conversations.js";
export { ConversationTimeline } from "./messaging/conversation-timeline.js";
export { RoomTimeline } from "./messaging/room-timeline.js";
export type { RoomTexts } from "./messaging/room-timeline.js";
export type { PostStatus, SendOptions, Timeline, TimelineEvents, TimelinePost } from "./messaging/timeline.js";
export { Files } from "./messaging/files.js";
export { Pace } from "./messaging/pace.js";
export { Upload } from "./messaging/upload.js";
export type { UploadEvents, UploadOptions, UploadState } from "./messaging/upload.js";
export { RoomList } from "./room-list.js";
export type { RoomListEvents } from "./room-list.js";
export { canEncrypt, generateRoomKey, isRoomKey } from "./encryption/room-key.js";
export { encryptionRefusalOf, type EncryptionRefusal } from "./core/encryption-refusal.js";
export type { ChangeKeyOptions, KeyRecipient } from "./encryption/key-change.js";
export { hasRoomKey, redactRoomKeys, withoutRoomKeys } from "./keylink/find.js";
export { secretIn, type SecretKind } from "./keylink/secret-links.js";
export { guardRoomKey } from "./keylink/known-keys.js";
export { parseRoomLink, type RoomLink } from "./keylink/room-link.js";
export { isInviteCode } from "./core/token-claims.js";
export { HubbubError } from "./core/errors.js";
export { lookAround, lookAt, lookInside } from "./connection/http.js";
export { openSocket } from "./connection/socket.js";
export { Emitter } from "./core/emitter.js";
export {
  acquireMicrophone,
  canSelectSpeaker,
  listMicrophones,
  listSpeakers,
  microphonePermission,
  MicrophoneError,
  onDevicesChanged,
} from "./media/microphone.js";
export type { AudioDevice, MicrophoneOptions, MicrophoneProblem } from "./media/microphone.js";
export { createLevelMeter } from "./media/meter.js";
export type { LevelMeter } from "./media/meter.js";
export { onTrackLost } from "./media/capture.js";
export { onInterruption } from "./connection/interruption.js";
export { acquireCamera, CameraError, listCameras } from "./media/camera.js";
export type { CameraOptions, CameraProblem, VideoDevice } from "./media/camera.js";
export { canShareScreen, ScreenError } from "./media/screen.js";
export type { ScreenMode, ScreenProblem, ShareScreenOptions } from "./media/screen.js";
export type { WatchedVideo } from "./media/watch-list.js";
export type { TestFinding, TestProblem, TestSide, TestStep } from "./media/connection-test.js";
export type * from "./core/options.js";
export type * from "./client-events.js";
export type * from "./media/room-options.js";
export type * from "./encryption/options.js";
export type {
  Account,
  AsidePerson,
  Bot,
  BotCommand,
  BroadcastSettings,
  BroadcastStatus,
  Call,
  CallMedia,
  CallRecord,
  CallState,
  Connection,
  Conversation,
  CustomEmoji,
  Device,
  Door,
  EmojiChangedEvent,
  Grants,
  Home,
  Identity,
  Insider,
  Interior,
  Invitation,
  InviteLink,
  Invited,
  LastingRoom,
  LatestPost,
  LeaveReason,
  Limits,
  Link,
  Message,
  Moderation,
  MovedEvent,
  MoveResult,
  NewStreamKey,
  NotificationSettings,
  OnlineUser,
  OwnAccount,
  Participant,
  ParticipantState,
  PartOfFile,
  Passkey,
  Person,
  Post,
  PostFile,
  Provider,
  QuietHours,
  Reaction,
  RecordedSpeaker,
  RecordedTalk,
  Role,
  RoomLogEntry,
  RoomPerson,
  AccessGrant,
  AffectedGrants,
  RoomAccess,
  ReadersChange,
  RoomReader,
  RoomSettingsEvent,
  RoomSummary,
  RunningRecording,
  SearchResult,
  ServerMute,
  Slot,
  Sound,
  SoundEvent,
  Source,
  StreamKey,
  User,
  WebPage,
  Whisper,
  WhisperReceipt,
} from "./core/protocol.js";
export type { Accounts, ByProvider, NewLink, Profile, SignUp } from "./account.js";
export type { Admin, AuditQuery } from "./admin.js";
export type { CheckFinding, CheckResult, DataCheck } from "./core/protocol.js";
export type { AuditEntry, LiveParticipant, LiveRoom, LoadSample, NodeStatus, ServerStatus } from "./core/protocol.js";
export type { BotChange, Bots, MadeBot } from "./bots.js";
export type { InviteLinkOptions, LastingRooms, PromotionOptions, RoomSettings } from "./lasting-rooms.js";
export { PermissionSet } from "./permissions.js";
export type { Action, ActionTarget } from "./permissions.js";
export { OwnState } from "./own-state.js";
export type { OwnStateEvents, Status } from "./own-state.js";
export { ServerEmoji } from "./emoji.js";
export type { ServerEmojiEvents } from "./emoji.js";
export { Members } from "./members.js";
export type { MemberPage, MemberQuery, MembersEvents } from "./members.js";
export type { ListedMember, MemberSection, PublicProfile } from "./core/protocol.js";
export { Groups } from "./groups.js";
export type { GroupChange, GroupsEvents } from "./groups.js";
export { Timeouts } from "./timeouts.js";
export { Moderator } from "./moderator.js";
export { Reports } from "./reports.js";
export type { ReportQuery, ReportsEvents, ReportSubject } from "./reports.js";
export type { ReportedMessage, ReportsChangedEvent, ReportsResult, ServerBan, UserReport } from "./core/protocol.js";
export type { ServerSettings } from "./account.js";
export { mentionsUser } from "./messaging/mentions.js";
export type { InboxEntry, MentionName, UnreachedMention } from "./core/protocol.js";
export type { MentionOptions } from "./messaging/timeline.js";
export type { GroupMember, RoomGroup, Timeout, UserGroup, UserState } from "./core/protocol.js";
export { Broadcasts } from "./broadcasts.js";
export { Phone, type PhoneEvents } from "./phone.js";
export type { GroupCall, Ring } from "./core/protocol.js";
export type { GroupCallEvents, GroupCalls } from "./group-calls.js";
export type { RingEvents, Rings } from "./rings.js";
export type { DialIn, PhoneCall } from "./core/protocol.js";
export { Captions } from "./captions/captions.js";
export type { CaptionOptions, CaptionsEvents, CaptionSettings, DeviceCaptionState } from "./captions/captions.js";
export type { CaptionEntry, MissingCaption } from "./captions/caption-log.js";
export { recognitionLanguage } from "./captions/language.js";
export { canCaptionOnDevice } from "./captions/recognition.js";
export type { Caption, CaptionPending, CaptionProblem, CaptionStatus, TranscriptLine } from "./core/protocol.js";
export { Sounds } from "./sounds.js";
export type { SoundsEvents } from "./sounds.js";
export { Notifications } from "./messaging/notifications.js";
export type { NotificationsEvents } from "./messaging/notifications.js";
export { canUsePasskeys, PasskeyError } from "./passkey.js";
export type { PasskeyProblem } from "./passkey.js";
