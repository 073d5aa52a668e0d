import { inject } from "vitest";

declare module "vitest" {
  interface ProvidedContext {
    propertySeed: number;
    allTests: boolean;
  }
}

/** How many cases a generated test tries: all with `ALL=yes`, and otherwise a tenth. */
export const cases = (all: number): number => (inject("allTests") ? all : Math.ceil(all / 10));
