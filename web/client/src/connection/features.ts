import type { ClientOptions } from "../core/options.js";
import type { Params } from "./rpc-types.js";

/** Returns the params of `connect` that say what the client supports and has opted in to. */
export function featuresOf({ client, conversations, moves, remote, exclusive }: ClientOptions): Params<"connect"> {
  return {
    groups: true,
    ...(conversations && { conversations }),
    ...(moves && { moves }),
    ...(remote && { remote }),
    ...(exclusive && { exclusive }),
    ...(client && { client }),
  };
}
