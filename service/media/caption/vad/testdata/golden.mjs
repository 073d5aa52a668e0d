// Prints golden.json: ONNX Runtime's speech probability for each frame of a 16 kHz WAV file with a 44-byte header.
// Run a copy in a folder with `npm install onnxruntime-web@1.31.1`; extract.go names the model's source.
//
//   node golden.mjs silero_vad_v6.onnx test/helpers/speechcorpus/sentence.wav
import { readFileSync } from "node:fs";
import { env, InferenceSession, Tensor } from "onnxruntime-web";

const [FRAME, CONTEXT] = [512, 64];
env.wasm.numThreads = 1;
const session = await InferenceSession.create(readFileSync(process.argv[2]));
const pcm = new Int16Array(
  Uint8Array.from(readFileSync(process.argv[3]).subarray(44)).buffer,
);
const samples = Float32Array.from(
  [...Array(CONTEXT).fill(0), ...pcm],
  (sample) => sample / 32768,
);
const sr = new Tensor("int64", [16000n], []);
const probabilities = [];
let state = new Tensor("float32", new Float32Array(2 * 128), [2, 1, 128]);
for (let at = 0; at + FRAME <= pcm.length; at += FRAME) {
  const input = new Tensor("float32", samples.slice(at, at + CONTEXT + FRAME), [
    1,
    CONTEXT + FRAME,
  ]);
  const { output, stateN } = await session.run({ input, state, sr });
  probabilities.push(Number(output.data[0].toFixed(6)));
  state = stateN;
}
console.log(JSON.stringify(probabilities, null, 2));
