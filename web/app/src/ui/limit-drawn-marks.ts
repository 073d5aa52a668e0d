import { limitMarks } from "../text/marks";

/**
 * Applies `limitMarks` to all text that is or will be below `root`, before it is painted.
 *
 * It works on the document because users' text has many sources and views, and the server cannot read what is
 * encrypted. The data stays as it was written, for editing and copying.
 */
export function limitDrawnMarks(root: Node): void {
  const observer = new MutationObserver((changes) => {
    for (const { type, target, addedNodes } of changes) {
      if (type === "characterData") limit(target);
      else addedNodes.forEach(limit);
    }
  });
  observer.observe(root, { subtree: true, childList: true, characterData: true });
  limit(root);
}

function limit(node: Node): void {
  if (node instanceof Text) {
    const limited = limitMarks(node.data);
    if (limited !== node.data) node.data = limited;
  }
  for (let child = node.firstChild; child; child = child.nextSibling) limit(child);
}
