import { request } from "./request";

/**
 * Reads server-sent events with JSON data until the stream ends or `signal` aborts. `onchunk` gets the events that each
 * chunk completes, which may be none.
 */
export async function readEvents<T>(url: string, signal: AbortSignal, onchunk: (events: T[]) => void): Promise<void> {
  const { body } = await request(url, { signal });
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  for (let chunk = await reader?.read(); chunk?.value && !signal.aborted; chunk = await reader?.read()) {
    const events = (rest + chunk.value).split("\n\n");
    rest = events.pop() ?? "";
    onchunk(events.flatMap((event) => (event.startsWith("data:") ? [JSON.parse(event.slice(5)) as T] : [])));
  }
}
