// The package has no types. Its client also implements the browser's interface, which Node 20 lacks.
declare module "ws" {
  export const WebSocket: new (
    url: string | URL,
    protocols?: string | string[],
    options?: { headers: Record<string, string> },
  ) => globalThis.WebSocket;
}
