// A voice agent that repeats what it hears. It needs Node 22, and no packages.
const { HUBBUB, TOKEN: token, ROOM: room = "lobby" } = process.env;

function run(resume) {
  const socket = new WebSocket(new URL("/v1/signal", HUBBUB.replace(/^http/, "ws")));
  const send = (method, params) => socket.send(JSON.stringify({ jsonrpc: "2.0", id: method, method, params }));
  let heard = []; // frames of 20 ms: 16-bit mono PCM
  socket.binaryType = "arraybuffer";
  socket.onopen = () => send("connect", { token, resume });
  socket.onmessage = ({ data }) => {
    if (typeof data !== "string") return (heard = [...heard.slice(-1500), data]);
    const { id, result, error, method, params } = JSON.parse(data);
    if (error?.code === 503) return socket.close(3000); // try again
    if (error || result?.removed) throw new Error(error?.message ?? result.removed);
    if (method === "audio_dropped") console.error("Not heard:", params.reason); // as after a host's mute
    if (id === "connect") {
      resume = result.resume;
      send("open_audio", { rate: 16000 });
      send("join", { room });
    } else if (method === "speaking" && params.speaking) {
      heard = heard.slice(-10);
      send("clear_audio"); // somebody interrupts
    } else if (method === "speaking") heard.splice(0).forEach((pcm) => socket.send(pcm)); // your answer goes here
  };
  socket.onerror = socket.onclose = ({ code, reason = "no connection" }) => {
    socket.onerror = socket.onclose = null;
    if ([1003, 4001, 4003, 4010].includes(code)) throw new Error(reason);
    console.error("Reconnecting:", reason);
    setTimeout(run, 1000, resume);
  };
}
run();
