export const test = {
  title: "Connection test",
  visitor: "Guest",
  verdict: {
    running: "Testing your connection…",
    good: "All good. Your connection is ready for voice.",
    detour: "Voice works, but your connection could be better.",
    closed: "Can’t connect to voice. Here’s what to try:",
    away: "Couldn’t test voice. Here’s why:",
  },
  steps: {
    name: "Server reachable",
    certificate: "Secure connection",
    websocket: "WebSocket connection",
    clock: "Device clock",
    udp: "Voice over UDP (best)",
    tcp: "Voice over TCP",
    turn: "TURN relay (strict networks)",
    fallback: "Voice over HTTPS (no video)",
    roundTrip: "Ping",
    loss: "Packet loss",
  },
  skipped: "not tested",
  milliseconds: (n: number) => `${n} ms`,
  seconds: (n: number) => (n === 0 ? "in sync" : `${n} s off`),
  sides: { you: "Your device:", network: "Your network:", server: "The server:" },
  advice: {
    offline: "You’re not connected to the internet right now.",
    unreachable: "It isn’t responding. Contact the server admin, or try again in a minute.",
    insecure: "Browsers block the microphone without https://. The server admin can enable it with --domain.",
    uninvited: "Open your invite link and test from there, or sign in first.",
    busy: "It’s busy. Try again in a minute.",
    unsupported:
      "This browser doesn’t support voice. Use the latest Chrome, Edge, Firefox or Safari, without extensions that block WebRTC.",
    missing:
      "It has no TURN relay for strict firewalls. The server admin can enable one with --turn-listen, or with --domain if no proxy is in front.",
    wrong: "Set your device’s clock automatically, or invites may expire too early or too late.",
    slow: "High latency can delay voices. Try turning off your VPN or switching networks.",
    lossy: "Audio may cut out. Try a wired connection instead of Wi-Fi.",
  },
  websocketBlocked:
    "The WebSocket connection is blocked. Turn off your VPN or filter, or try mobile data. If no one can connect, the server’s proxy must forward WebSockets.",
  turnBlocked:
    "Something is inspecting encrypted traffic. Try another network. If everyone sees this, the server’s proxy is blocking it: use --turn-listen.",
  networkBlocks: (protocol: string, ports: string) =>
    `This works for others, so your network is blocking it. Ask your network admin to allow outbound ${protocol}${ports && ` to port ${ports}`}.`,
  serverBlocks: (protocol: string, ports: string) =>
    `No one has connected this way yet. Ask the server admin to open ${protocol}${ports && ` port ${ports}`} in the firewall and router, and behind a tunnel to set --media-ip. If that’s done, your network is blocking it.`,
  again: "Test again",
  copy: "Copy results",
  copied: "Results copied.",
  copyFailed: "Couldn’t copy the results.",
};
