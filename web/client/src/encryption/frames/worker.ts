/** The entry point of the encryption worker. */
import type { KeysMessage, PortMessage, SlotMessage, WorkerMessage } from "./messages.js";
import { portTransformer } from "./port-transformer.js";
import { Transforms, type Transformer } from "./transforms.js";

const post = (message: WorkerMessage) => postMessage(message);
const transforms = new Transforms(() => post("payloadTypes"));
addEventListener("message", ({ data }: MessageEvent<KeysMessage | SlotMessage | PortMessage>) => {
  if ("port" in data) void transforms.run(portTransformer(data));
  else if ("slot" in data) transforms.setSlot(data);
  else transforms.setKeys(data);
});
addEventListener("rtctransform", (event) => {
  // The stream fails when its connection closes.
  transforms.run((event as Event & { transformer: Transformer }).transformer).catch(() => undefined);
});
post("ready");
