/** A combining mark that takes no width, with the invisible characters after it, which do not end a stack. */
const mark = String.raw`[\p{Mn}\p{Me}][\p{Cf}\u2065\ufff0-\ufff8]*`;
/** No script needs more than four in a row (Unicode Technical Standard #39, "Optional Detection"). */
const tallStack = new RegExp(`((?:${mark}){4})(?:${mark})+`, "gu");

/** Cuts stacks of combining marks, which would be drawn over the lines above and below. */
export function limitMarks(text: string): string {
  return text.replace(tallStack, "$1");
}
