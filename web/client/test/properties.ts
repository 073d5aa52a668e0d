import { inject } from "vitest";

declare module "vitest" {
  interface ProvidedContext {
    propertySeed: number;
    allCases: boolean;
  }
}

/** How many cases a generated test tries: a tenth in `make test`, and otherwise all. */
export const cases = (all: number): number => (inject("allCases") ? all : Math.ceil(all / 10));
