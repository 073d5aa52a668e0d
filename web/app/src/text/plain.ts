import { markdown, type Inline, type TextBlock } from "./markdown";
import type { Mentionable } from "./mention";
import { hideSpoilers } from "./spoiler";

/** The present name of a mentioned user, or undefined for the written one. */
type NameOf = (user: string) => string | undefined;

/**
 * Strips Markdown and masks spoilers. Every view of a message other than `RichText` goes through it: quotes, lists,
 * search results, notifications, labels and announcements.
 */
export function plain(text: string, mentioned: readonly Mentionable[] = [], nameOf: NameOf = () => undefined): string {
  return blocks(markdown(hideSpoilers(text), mentioned), nameOf);
}

function blocks(all: readonly TextBlock[], nameOf: NameOf): string {
  return all
    .map((block) => {
      switch (block.kind) {
        case "code":
          return block.text;
        case "quote":
          return blocks(block.children, nameOf);
        case "heading":
        case "paragraph":
          return inlines(block.children, nameOf);
        case "list":
          return block.items
            .map((item, i) => {
              const bullet = block.start === null ? "•" : `${block.start + i}${block.delimiter}`;
              return `${bullet} ${inlines(item, nameOf)}`;
            })
            .join("\n");
      }
    })
    .join("\n");
}

function inlines(nodes: readonly Inline[], nameOf: NameOf): string {
  return nodes.map((node) => inline(node, nameOf)).join("");
}

function inline(node: Inline, nameOf: NameOf): string {
  if ("children" in node) return inlines(node.children, nameOf);
  // Groups, `@everyone` and `@here` have no profile.
  const isUser = node.kind === "mention" && !/^(\*|@here|group:.*)$/u.test(node.user);
  const name = isUser && nameOf(node.user);
  return name ? `@${name}` : node.text;
}
