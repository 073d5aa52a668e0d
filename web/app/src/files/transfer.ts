/** Whether a paste or drag carries files. During a drag, nothing more is known. */
export function hasFiles(transfer: DataTransfer | null): boolean {
  return transfer?.types.includes("Files") ?? false;
}

export interface Transferred {
  readonly files: readonly File[];
  /** The number of folders, which browsers list as unreadable files. */
  readonly folders: number;
}

/** Extracts the files. Pasted images all have the same name, so they are renamed by timestamp. */
export function filesIn(transfer: DataTransfer | null, now = new Date()): Transferred {
  const time = new Date(now.getTime() - now.getTimezoneOffset() * 60_000)
    .toISOString()
    .slice(0, 19)
    .replace("T", " ")
    .replaceAll(":", ".");
  const entries = [...(transfer?.items ?? [])].flatMap((item) =>
    item.kind === "file" ? (item.webkitGetAsEntry?.() ?? []) : [],
  );
  const folders = new Set(entries.filter(({ isDirectory }) => isDirectory).map(({ name }) => name));
  const files = [...(transfer?.files ?? [])]
    .filter(({ name }) => !folders.has(name))
    .map((file) => (file.name === "image.png" ? new File([file], `${time}.png`, { type: file.type }) : file));
  return { files, folders: folders.size };
}

/** Prevents the browser from navigating to a file dropped outside a drop zone. */
export function preventFileNavigation(event: DragEvent): void {
  if (!hasFiles(event.dataTransfer) || event.defaultPrevented) return;
  event.preventDefault();
  if (event.dataTransfer) event.dataTransfer.dropEffect = "none";
}
