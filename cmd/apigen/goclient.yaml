# The structs of signaling/client/protocol.go. Each gets the fields of the protocol's object of the same name, unless
# its entry says otherwise; goType in goclient.go describes the keys. The entries keep the package's released API, so
# change one only to add a field.
Account: {embed: Person, omit: [locked, invite, ban]}
Aside: {order: [id, from, to, people, commit, ended]}
AsideEvent:
AsidePerson:
AsideResult:
AuditEntry: {types: {id: int, actor: User, target: User}}
AuditQuery:
  from: audit_log
  omit: [since, until]
  note: The zero value selects the newest entries.
Bot: {embed: Person}
BotChange:
  from: change_bot
  patch: true
  types: {token: string}
BotCommand:
BroadcastListener:
BroadcastSettings:
BroadcastStatus:
ByProvider: {from: POST /v1/account/provider}
Call: {omitempty: true}
CallEnd: {from: CallRecord, omit: [people]} # a slice would keep it from being compared
CallEvent: {from: CallResult}
Caption: {notes: {text: 'In an encrypted room, see [Encryption.OpenCaption].'}}
CaptionCancelled:
CaptionGap: {embed: CaptionPending}
CaptionParams: {from: send_caption}
CaptionPending:
CaptionProblem:
CaptionSettings: {from: set_caption_settings, patch: true}
CaptionStatus:
Change:
  from: update
  patch: true
  omit: [keyPackage]
ChatReceipt: {from: ChatResult, omitempty: true}
CommandEvent:
ConnectParams:
  from: connect
  omit: [exclusive]
  order: [token, name, resume, guest, client, conversations, groups, remote]
  note: 'It authenticates a client by a token, a guest name, or the resume token of an earlier connect.'
  types: {client: '*Agent'}
ConnectResult:
  order: [session, user, resume, resumed, removed, guest, serverTime, node, iceServers, calls, limits, userState,
    grants, expires, guests, phone, home, transcribes]
  omit: [rings]
  notes: {iceServers: RTCIceServer dictionaries.}
  types: {iceServers: json.RawMessage, userState: UserState, permissions: '*Permissions'}
  tags: {separateScreenAudio: 'separateScreenAudio,omitempty'}
Connection:
Conversation:
  order: [id, kind, name, room, people, last, lastAt, changes, read, unread, mentions, notify, left]
  extra:
    left: |-
      Left bool `json:"left"` // in notifications: the user is no longer a member
ConversationEvent: {from: ConversationResult}
CustomEmoji:
Departure:
DialIn:
EchoResult:
EmojiChangedEvent: {omitempty: true}
File: {from: PostFile}
Grants:
GroupChange:
  from: change_group
  patch: true
  omit: [group]
  order: [name, oidc, add, remove]
GroupMember:
HistoryParams: {from: history}
Home:
  omit: [retentionDays]
  order: [name, registration, lasting, passkeys, account, translates, previews, guests, noEncryptedRooms]
  types:
    provider: |-
      *struct {
        Name   string `json:"name"`
        Issuer string `json:"issuer"` // its URL
        Away   bool   `json:"away"`   // it was recently unreachable
      }
    files: |-
      *struct {
        Most int64 `json:"most"` // maximum file size in bytes
      }
InboxEntry:
Insider:
Interior:
Invitation: {notes: {token: Empty if guests need no token.}}
JoinParams:
  from: join
  omit: [keyId, keyPackage, claim, keepMedia]
  note: 'After a resume, a join without an offer keeps the existing PeerConnection.'
  extra:
    encryption: |-
      // Encryption joins an end-to-end encrypted room, or creates it. The join fails rather than enter an unencrypted one.
      Encryption *Encryption `json:"-"`

      byMedia bool // the offer is that of a Media, which applies Encryption
JoinResult: {omitempty: true, tags: {answer: answer}}
KeyChange: {note: '[Encryption] follows it by itself.'}
LastingRoom:
  order: [name, title, topic, enter, speak, keep, limit, asides, sounds, record, quality, idle, idleRoom,
    conversation, createdAt, role, category, position, textOnly, announcement, slowMode, language, vocabulary]
LatestPost:
LayersEvent:
LeftEvent: {from: DepartureEvent, order: [version]}
Limits: {types: {ratePerSecond: float64}}
ListedMember: {embed: Person}
MadeBot: {from: MadeBotResult}
MemberPage: {from: MemberListResult}
MemberQuery: {from: members}
MemberSection:
MentionName: {omitempty: true}
Message: {omitempty: true}
MoveParams: {from: move}
MoveResult:
  types:
    stayed: |-
      []struct {
        User  User  `json:"user"`
        Error Error `json:"error"` // the reason
      }
MovedEvent: {omitempty: true, note: 'See [ConnectParams.Moves].'}
NegotiateParams: {from: negotiate, omit: [ahead]}
NegotiateResult:
NewAccount: {from: POST /v1/account/sign_up, omit: [resume]}
NewStreamKey:
OnlineUser: {omitempty: true}
OpenParams:
  from: open_conversation
  note: 'It selects a user, the members of a new group, or a room.'
Order: {from: moderate, note: Either Participant or User identifies the target.}
OutsideView:
  from: Door
  omit: [encrypted, textOnly]
  types: {people: '[]User'}
PartOfFile:
  note: >-
    To fetch it with [HTTP.Download], append "/parts/turns" to the file's ID, or "/parts/" and the speaker's
    zero-based index.
Participant:
  order: [id, user, name, csrc, role, muted, hand, handSince, camera, screen, state, joinedAt, attributes]
ParticipantEvent: {order: [version]}
ParticipantsEvent: {order: [after, version]}
PermissionScope:
Permissions: {types: {room: '*PermissionScope'}}
Person: {types: {hue: '*int'}}
PersonView: {from: Occupant}
PhoneCall:
PictureSize:
Post:
  order: [conversation, seq, change, from, time, kind, text, reply, edited, pinned, spoken, deleted, purged, mentions,
    automatic, reactions, room, pending, files, link, call, mentioned, removed]
PostEvent: {from: ChangedPost}
PostParams:
  from: post
  order: [conversation, text, files, reply, mentions, automatic, nonce]
  tags: {text: text}
PostReceipt: {from: PostResult}
PostsParams:
  from: posts
  omit: [around, skipPurged]
  note: 'At most one of Before, After and Changed may be set.'
  types: {before: '*int', after: '*int', changed: '*int'}
PurgeResult:
Reaction:
ReadersChange:
ReadEvent:
ReconnectEvent: {from: ReconnectNotice, types: {after: float64}}
RecordedSpeaker:
RecordedTalk:
  note: 'To fetch it as one mixed Ogg Opus file with [HTTP.Download], append "/mix" to the file''s ID.'
  notes: {transcript: 'See [HTTP.Transcript].'}
Recording: {from: RunningRecording}
RemoteControlEvent: {from: ControlEvent, note: 'See [ConnectParams.Remote].'}
Renewal: {from: RenewResult, notes: {resume: 'It replaces [ConnectResult.Resume].'}}
ReportPage: {from: ReportsResult}
ReportParams: {from: report, note: 'It names a message by Seq, or a User.'}
ReportedMessage:
ReportsChangedEvent:
ReportsParams: {from: reports}
Room:
  from: RoomSnapshot
  order: [name, participants, version, createdAt, limit, locked, inviting, quality, recording, encrypted, keys,
    keyChange]
RoomEvent: {order: [version]}
RoomGroup:
RoomInfo:
  order: [name, createdAt, limit, locked, inviting, quality, recording, encrypted, keys, keyChange]
RoomKeys:
RoomLogEntry: {types: {id: int, by: User, target: User}, tags: {changes: 'changes,omitempty'}}
RoomPerson: {omit: [suspended, locked], types: {by: User}}
RoomSettings:
  from: RoomChanges
  patch: true
  order: [title, topic, enter, speak, keep, limit, asides, sounds, record, quality, idle, idleRoom, category,
    textOnly, announcement, slowMode, language, vocabulary]
  note: It is also the params of make_room and change_room.
RoomSettingsEvent: {omit: [textOnly, announcement]}
RoomView: {from: RoomSummary, order: [name, participants, people, lasting]}
RoomsEvent:
SearchParams: {from: search}
ServerMute: {omit: [locked]}
SignedIn: {from: SignedInResult, note: 'Token is for Connect and for [HTTP].'}
Slot: {omitempty: true, tags: {mix: mix}}
SlotsEvent:
Sound:
SoundEvent:
StreamHealth:
StreamKey:
StreamVideoHealth:
ThinnedEvent:
Timeout: {omit: [locked]}
TranscriptLine:
Translation:
TypingEvent:
UnreachedMention:
User:
UserGroup:
UserReport:
UserState: {order: [status, invisible, blocked, timeoutUntil, timeoutReason]}
WatchedVideo: {omitempty: true}
WebPage:
Whisper: {omitempty: true}
WhisperReceipt:
WhisperingEvent:
