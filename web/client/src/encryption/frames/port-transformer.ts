import type { PortFrame, PortMessage } from "./messages.js";
import type { EncodedFrame, Transformer } from "./transforms.js";

/** Presents the Opus packets of a message port as those of an `RTCRtpScriptTransform`. Null ends the stream. */
export function portTransformer({ port, options }: PortMessage): Transformer {
  const originals = new WeakMap<EncodedFrame, PortFrame>();
  const readable = new ReadableStream<EncodedFrame>({
    start(controller) {
      port.onmessage = ({ data }: MessageEvent<PortFrame | null>) => {
        if (!data) {
          port.close();
          return controller.close();
        }
        const metadata = { mimeType: "audio/opus", contributingSources: [...data.csrcs] };
        const frame = { data: data.payload.buffer, getMetadata: () => metadata };
        originals.set(frame, data);
        controller.enqueue(frame);
      };
    },
  });
  const writable = new WritableStream<EncodedFrame>({
    write: (frame) => port.postMessage({ ...originals.get(frame), payload: new Uint8Array(frame.data) }),
  });
  return { readable, writable, options };
}
