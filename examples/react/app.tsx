import type { Call, Participant } from "@hubbub/client";
import { HubbubProvider, HubbubRoom, useCalls, useClient, useConnection, useIsSpeaking } from "@hubbub/client/react";
import { useCamera, useMicrophone, useParticipants, useRoom, useRoomValue } from "@hubbub/client/react";
import { useVideo, useWhispers } from "@hubbub/client/react";
import { StrictMode, useState } from "react";

export function App({ url, user, readyMade }: { url: string; user: string; readyMade: boolean }) {
  const [showsRoom, setShowsRoom] = useState(true);
  const [other, setOther] = useState("");
  return (
    <StrictMode>
      <HubbubProvider url={url} tokenUrl={`/token?user=${encodeURIComponent(user)}`}>
        <Status />
        <h2>Lounge</h2>
        <button onClick={() => setShowsRoom(!showsRoom)}>{showsRoom ? "Hide room" : "Show room"}</button>
        {showsRoom && (readyMade ? <ReadyMadeLounge /> : <Lounge />)}
        <h2>Calls and whispers</h2>
        <label>
          User <input value={other} onChange={(event) => setOther(event.target.value)} />
        </label>
        <Calls other={other} />
        <Whispers other={other} />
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

/** Unmounting it leaves the room. */
function Lounge() {
  const { room, joining, join, leave, error } = useRoom("lounge");
  return (
    <section>
      <button onClick={room || joining ? leave : join}>{room || joining ? "Leave" : "Join"}</button>
      {room && <People />}
      <p role="alert">{error?.message}</p>
    </section>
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
      <button onClick={microphone.toggle}>{microphone.enabled ? "Mute" : "Unmute"}</button>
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
  const [client, whispers] = [useClient(), useWhispers()];
  const [text, setText] = useState("");
  const [outcome, setOutcome] = useState("");
  const send = async () => {
    try {
      setOutcome((await client.whisper(other, text)).status);
      setText("");
    } catch (error) {
      setOutcome((error as Error).message);
    }
  };
  return (
    <form action={send}>
      <input aria-label="Message" value={text} onChange={(event) => setText(event.target.value)} />
      <button>Whisper</button> <output>{outcome}</output>
      <div role="log">
        {whispers.map(({ id, from, text }) => (
          <p key={id}>{`${from.name}: ${text}`}</p>
        ))}
      </div>
    </form>
  );
}
