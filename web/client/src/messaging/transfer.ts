import { HubbubError } from "../core/errors.js";
import { refusal } from "../connection/http-error.js";

/** Idle timeout, in milliseconds without progress. */
const IDLE_TIMEOUT = 30_000;
/** Response timeout after the body is sent, while the server processes and stores the file. */
const RESPONSE_TIMEOUT = 180_000;

export interface Transfer {
  method: "POST" | "PATCH" | "HEAD" | "DELETE";
  url: string;
  headers: Record<string, string>;
  body?: Blob;
  /** Reports the body bytes sent, according to the browser. */
  progress?: (sent: number) => void;
  signal?: AbortSignal;
}

/**
 * Sends an HTTP request with upload progress, which `fetch` lacks. Resolves with the response headers, or rejects with
 * a `HubbubError`.
 */
export function transfer({
  method,
  url,
  headers,
  body,
  progress,
  signal,
}: Transfer): Promise<(name: string) => string | null> {
  return new Promise((resolve, reject) => {
    const request = new XMLHttpRequest();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const fail = (reason: string) => end(() => reject(new HubbubError(0, reason, `no response to ${method} ${url}`)));
    const expect = (timeout: number) => {
      clearTimeout(timer);
      timer = setTimeout(() => {
        fail("timeout");
        request.abort();
      }, timeout);
    };
    const abort = () => {
      fail("closed");
      request.abort();
    };
    const end = (settle: () => void) => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", abort);
      settle();
    };
    request.open(method, url);
    for (const [name, value] of Object.entries(headers)) request.setRequestHeader(name, value);
    if (body) {
      request.upload.onprogress = ({ loaded }) => {
        expect(IDLE_TIMEOUT);
        progress?.(loaded);
      };
      request.upload.onload = () => expect(RESPONSE_TIMEOUT);
    }
    request.onerror = () => fail("unreachable");
    request.onload = () => {
      const { status, responseText } = request;
      if (status >= 200 && status < 300) end(() => resolve((name) => request.getResponseHeader(name)));
      else end(() => reject(refusal(status, request.statusText, responseText)));
    };
    if (signal?.aborted) return abort();
    signal?.addEventListener("abort", abort, { once: true });
    expect(IDLE_TIMEOUT);
    request.send(body);
  });
}
