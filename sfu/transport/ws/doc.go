// Package ws carries a client's RTP audio over a WebSocket, for networks and servers that pass only HTTPS. Start with
// [Listener]. docs/protocol/websocket-voice.md has the wire format.
//
// TCP delivers everything, however late, and a proxy's buffers hide a slow link from the sender. So each message has
// its sender's time and acknowledges the other side's. A sender drops audio while too much is unacknowledged, and a
// receiver drops what has arrived late.
package ws
