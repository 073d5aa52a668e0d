import type { Call, Participant } from "@hubbub/client";
import { HubbubProvider, HubbubRoom, useCalls, useConnection, useIsSpeaking } from "@hubbub/client/react";
import { useCamera, useMicrophone, useParticipants, useRoom, useRoomValue, useVideo } from "@hubbub/client/react";
import { useCameraPreview, useHand, useMediaDevices, useMicrophonePreview, useRole } from "@hubbub/client/react";
import { useSendWhisper, useVoiceWhispers, useWhispers } from "@hubbub/client/react";
import { StrictMode, useState } from "react";

export function App({ url, user, role, readyMade }: { url: string; user: string; role: string; readyMade: boolean }) {
  const [showsDevices, setShowsDevices] = useState(false);
  const [showsRoom, setShowsRoom] = useState(true);
  const [other, setOther] = useState("");
  return (
    <StrictMode>
      <HubbubProvider url={url} tokenUrl={`/token?${new URLSearchParams({ user, role })}`}>
        <Status />
        <details onToggle={(event) => setShowsDevices(event.currentTarget.open)}>
          <summary>Devices</summary>
          {showsDevices && <Devices />}
        </details>
        <h2>Lounge</h2>
        <button onClick={() => setShowsRoom(!showsRoom)}>{showsRoom ? "Hide room" : "Show room"}</button>
        {showsRoom && (readyMade ? <ReadyMadeLounge /> : <Lounge />)}
        <h2>Calls and whispers</h2>
        <label>
          User <input value={other} onChange={(event) => setOther(event.target.value)} />
        </label>
        <Calls other={other} />
        <Whispers other={other} />
        <VoiceWhispers other={other} />
      </HubbubProvider>
    </StrictMode>
  );
}

function Status() {
  const { state, user, error } = useConnection();
  return (
    <p role="status">{state === "connected" ? `Signed in as ${user?.name}` : (error?.message ?? "Connecting…")}</p>
  );
}

/** Nobody else receives the previews. Unmounting it closes them. */
function Devices() {
  const [microphone, camera] = [useMicrophonePreview(), useCameraPreview()];
  return (
    <>
      <DeviceList kind="microphone" label="Microphone" />
      <meter aria-label="Input level" value={microphone.level} />
      <DeviceList kind="speaker" label="Speaker" />
      <DeviceList kind="camera" label="Camera" />
      <video ref={camera.ref} width={160} />
      <p role="alert">{(microphone.error ?? camera.error)?.message}</p>
    </>
  );
}

function DeviceList({ kind, label }: { kind: "microphone" | "speaker" | "camera"; label: string }) {
  const { devices, selected, select } = useMediaDevices(kind);
  return (
    <select aria-label={label} value={selected} onChange={(event) => select(event.target.value)}>
      <option value="">Default</option>
      {devices.map(({ id, label }) => (
        <option key={id} value={id}>
          {label}
        </option>
      ))}
    </select>
  );
}

/** Unmounting it leaves the room. */
function Lounge() {
  const { room, joining, join, leave, error } = useRoom("lounge");
  return (
    <section>
      <button onClick={room || joining ? leave : join}>{room || joining ? "Leave" : "Join"}</button>
      {room && <People />}
      {room && <Stage />}
      <p role="alert">{error?.message}</p>
    </section>
  );
}

function Stage() {
  const [hand, { role, setRole }] = [useHand(), useRole()];
  return (
    <p>
      {role === "listener" && <button onClick={hand.toggle}>{hand.raised ? "Lower hand" : "Raise hand"}</button>}
      {role === "host" &&
        hand.queue.map(({ id, name }) => (
          <button key={id} onClick={async () => (await setRole(id, "speaker")) && hand.lower(id)}>
            Let {name} speak
          </button>
        ))}
    </p>
  );
}

/** The same room with the controls of <hubbub-room>. */
function ReadyMadeLounge() {
  const [count, setCount] = useState(0);
  return (
    <section>
      <HubbubRoom room="lounge" onPeople={(people) => setCount(people.length)} onLeft={() => setCount(0)} />
      {count > 0 && <p>{count} in the room</p>}
    </section>
  );
}

/** The participants and controls of the current room, which may be a call's. */
function People() {
  const [participants, microphone, camera] = [useParticipants(), useMicrophone(), useCamera()];
  const recording = useRoomValue(["recording"], (room) => room.recording);
  return (
    <>
      <button onClick={microphone.toggle} disabled={microphone.restriction !== undefined}>
        {microphone.enabled ? "Mute" : "Unmute"}
      </button>
      <button onClick={camera.toggle}>{camera.enabled ? "Turn off camera" : "Turn on camera"}</button>
      <p role="alert">{(microphone.error ?? camera.error)?.message}</p>
      {recording && <p>This room is being recorded.</p>}
      <ul>
        {participants.map((participant) => (
          <Person key={participant.id} participant={participant} />
        ))}
      </ul>
    </>
  );
}

function Person({ participant: { id, name, muted, camera, agent } }: { participant: Participant }) {
  const [isSpeaking, video] = [useIsSpeaking(id), useVideo(id)];
  return (
    <li>
      {name} {agent && "(listening bot)"} {muted ? "(muted)" : isSpeaking && "(speaking)"}
      {camera && <video ref={video.ref} width={160} />}
    </li>
  );
}

const botNote = ({ toBot, fromBot }: Call) => (toBot || fromBot) && " (not encrypted)";

function Calls({ other }: { other: string }) {
  const { incoming, active, ended, call, answer, decline, hangup, error } = useCalls();
  const isEncrypted = useRoomValue(["encryption"], (room) => room.encryption.state === "on");
  return (
    <section aria-live="polite">
      <button onClick={active ? hangup : () => call(other)}>{active ? "Hang up" : "Call"}</button>
      {!active && <button onClick={() => call(other, "video", { camera: true })}>Video call</button>}
      {incoming.map((ringing) => (
        <p key={ringing.id}>
          {ringing.from.name} is calling{botNote(ringing)}. <button onClick={() => answer(ringing)}>Answer</button>
          <button onClick={() => decline(ringing)}>Decline</button>
        </p>
      ))}
      {active?.state === "ringing" && <p>Ringing{botNote(active)}…</p>}
      {active?.state === "accepted" && <p>{isEncrypted ? "End-to-end encrypted" : "Not encrypted"}</p>}
      {active?.state === "accepted" && <People />}
      {ended && <p>Call {ended.state}</p>}
      <p role="alert">{error?.message}</p>
    </section>
  );
}

function Whispers({ other }: { other: string }) {
  const [whispers, { send, receipt, error }] = [useWhispers(), useSendWhisper()];
  const [text, setText] = useState("");
  const submit = async () => {
    if (await send(other, text)) setText("");
  };
  return (
    <form action={submit}>
      <input aria-label="Message" value={text} onChange={(event) => setText(event.target.value)} />
      <button>Whisper</button> <output>{error?.message ?? receipt?.status}</output>
      <div role="log">
        {whispers.map(({ id, from, text }) => (
          <p key={id}>{`${from.name}: ${text}`}</p>
        ))}
      </div>
    </form>
  );
}

function VoiceWhispers({ other }: { other: string }) {
  const { setRecipients, reached, press, release, incoming, error } = useVoiceWhispers();
  return (
    <section aria-live="polite">
      <button onClick={() => setRecipients([other])}>Choose for voice whisper</button>
      <button onPointerDown={press} onPointerUp={release} onPointerLeave={release} onPointerCancel={release}>
        Hold to whisper to {reached.map(({ name }) => name).join(", ") || "nobody"}
      </button>
      {incoming.flatMap(({ id, speakers }) =>
        speakers.map((speaker) => <p key={id + speaker.id}>{speaker.name} is whispering to you</p>),
      )}
      <p role="alert">{error?.message}</p>
    </section>
  );
}
