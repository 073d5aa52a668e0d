import type { ClientOptions } from "../core/options.js";
import type { Params } from "./rpc-types.js";

/** Returns the params of `connect` that say what the client supports and has opted in to. */
export function featuresOf(options: ClientOptions): Params<"connect"> {
  const { client, conversations, moves, remote, permissions, exclusive, separateScreenAudio } = options;
  return {
    groups: true,
    ...(conversations && { conversations }),
    ...(moves && { moves }),
    ...(remote && { remote }),
    ...(permissions && { permissions }),
    ...(exclusive && { exclusive }),
    ...(separateScreenAudio && { separateScreenAudio }),
    ...(client && { client }),
  };
}
