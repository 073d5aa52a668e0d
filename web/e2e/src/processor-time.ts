import { readdirSync, readFileSync } from "node:fs";

/** Clock ticks per second: USER_HZ, which is part of the Linux ABI (man 7 time). */
const TICKS = 100;

/** CPU seconds used so far by this process's descendants. */
export function processorSeconds(): number {
  const processes = readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((id) => {
      try {
        // The parenthesized name can contain any character (man 5 proc_pid_stat).
        const fields = readFileSync(`/proc/${id}/stat`, "latin1")
          .replace(/^.*\) /, "")
          .split(" ");
        return [{ id: Number(id), parent: Number(fields[1]), ticks: Number(fields[11]) + Number(fields[12]) }];
      } catch {
        return []; // the process has exited
      }
    });
  const ours = new Set([process.pid]);
  // Repeat until stable, because a parent can be listed after its children.
  for (let known = 0; known < ours.size;) {
    known = ours.size;
    for (const { id, parent } of processes) if (ours.has(parent)) ours.add(id);
  }
  return (
    processes.filter(({ id }) => ours.has(id) && id !== process.pid).reduce((sum, { ticks }) => sum + ticks, 0) / TICKS
  );
}
