/** Init script that removes the server's ICE candidates, so that WebRTC never connects. Works in Chromium and Firefox. */
export const BLOCK_WEBRTC = `{
  const apply = RTCPeerConnection.prototype.setRemoteDescription;
  RTCPeerConnection.prototype.setRemoteDescription = function ({ type, sdp }) {
    return apply.call(this, { type, sdp: sdp.replace(/^a=(candidate:.*|end-of-candidates)\\r\\n/gm, "") });
  };
}`;
