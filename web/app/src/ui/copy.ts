/** Copies text to the clipboard. Resolves to false if the browser refuses, as on insecure pages. Rejects if `text` does. */
export async function copy(text: string | Promise<string>): Promise<boolean> {
  try {
    // Safari requires the write to start synchronously in the gesture, but accepts a promise.
    const blob = Promise.resolve(text).then((known) => new Blob([known], { type: "text/plain" }));
    blob.catch(() => {});
    await navigator.clipboard.write([new ClipboardItem({ "text/plain": blob })]);
    return true;
  } catch {
    const known = await text;
    return (
      navigator.clipboard?.writeText(known).then(
        () => true,
        () => copyBySelection(known),
      ) ?? copyBySelection(known)
    );
  }
}

function copyBySelection(text: string): boolean {
  const area = document.createElement("textarea");
  area.value = text;
  area.className = "unseen";
  const focused = document.activeElement;
  document.body.append(area);
  area.select();
  // Deprecated, but the only option on insecure pages.
  const done = document.execCommand("copy");
  area.remove();
  if (focused instanceof HTMLElement) focused.focus();
  return done;
}
