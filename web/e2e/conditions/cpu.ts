import { readdirSync, readFileSync } from "node:fs";

/** The milliseconds of CPU time that the living threads of a process and its descendants have used, on Linux. */
export function cpuTimeOf(pid: number): number {
  let total = 0;
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    try {
      const read = (name: string) => readFileSync(`/proc/${pid}/task/${thread}/${name}`, "utf8").split(" ");
      total += Number(read("schedstat")[0]) / 1e6;
      for (const child of read("children").filter(Boolean)) total += cpuTimeOf(Number(child));
    } catch {
      // It has ended meanwhile.
    }
  }
  return total;
}
