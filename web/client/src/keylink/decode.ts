/** Undoes what mail programs, chat apps and keyboards do to a link. internal/keylink/decode.go does the same in Go. */

/** Text without encodings and white space. */
export interface Decoded {
  readonly text: string;
  /** For each character, its range in the original text. */
  readonly starts: readonly number[];
  readonly ends: readonly number[];
  /** The indexes of the characters that followed white space. */
  readonly gaps: ReadonlySet<number>;
}

type Mapped = Omit<Decoded, "gaps">;
type Rule = readonly [pattern: RegExp, replace: (match: RegExpExecArray) => string];

/** How many nested encodings are undone. */
const MAX_DEPTH = 8;

const ENTITIES: Partial<Record<string, string>> = {
  amp: "&",
  num: "#",
  equals: "=",
  sol: "/",
  quest: "?",
  percnt: "%",
  colon: ":",
  lowbar: "_",
  hyphen: "-",
  lt: "<",
  gt: ">",
  quot: '"',
  nbsp: " ",
  shy: "",
};

/** What Chinese keyboards and automatic typography make of ASCII punctuation. */
const PUNCTUATION: Partial<Record<string, string>> = { "。": ".", "、": "/", "——": "_", "—": "--" };

const character = (code: number) => (code <= 0x10ffff ? String.fromCodePoint(code) : "");
const narrow = ([wide]: RegExpExecArray) => character(wide.charCodeAt(0) - 0xfee0);

const RULES: readonly Rule[] = [
  [/\p{Cf}|<wbr ?\/?>/gu, () => ""],
  // A soft line break of quoted-printable (RFC 2045, section 6.7), unless its "=" is that of "k=".
  [/(?<![#?&][kK])=\r?\n|=\r?\n(?==3D)/gu, () => ""],
  // Mail programs indent and quote the lines that they wrap.
  [/\r?\n[ \t>]*/gu, () => " "],
  [/[！-／：-＠［-｀｛-～]/gu, narrow],
  [/——|[。、—‐‑–]/gu, ([mark]) => PUNCTUATION[mark] ?? "-"],
  [/% ?([0-7]) ?([\da-f])/giu, ([, high, low]) => character(parseInt(high! + low!, 16))],
  [/%[cd][\da-f]%[89ab][\da-f]|%e[\da-f](?:%[89ab][\da-f]){2}|%f[0-4](?:%[89ab][\da-f]){3}/giu, percentDecoded],
  [/&#(\d{1,7});/gu, ([, code]) => character(Number(code))],
  [/&#x([\da-f]{1,6});|\\u([\da-f]{4})/giu, ([, html, json]) => character(parseInt(html ?? json!, 16))],
  [/\\x([2-7][\da-f])/giu, ([, code]) => character(parseInt(code!, 16))],
  // Click trackers, MIME's encoded words (RFC 2047) and wikis write "-", "=" or "." for "%".
  [/-2Fr-2F([\w.-]+?)-23k-3D/gu, ([, room]) => `/r/${room}#k=`],
  [/[=.]23k[=.]3D/giu, () => "#k="],
  [/([^kK])=5F/gu, ([, before]) => `${before}_`],
  [/&([a-z]{2,6});/gu, ([entity, name]) => ENTITIES[name!] ?? entity],
  // Escapes of Markdown, JSON and shells.
  [/\\([-_#=/&?.])/gu, ([, escaped]) => escaped!],
  // Trackers that carry their target in JSON in base64, where "eyJ" is '{"'. An access token stays as it is.
  [/eyJ[\w-]{20,}/gu, (match) => (/(?:#|%23)k/iu.test(base64Decoded(match)) ? base64Decoded(match) : match[0])],
  // Redirects that carry their target in base64, where "aHR0c" is "http".
  [/aHR0c[\w-]{20,}/gu, base64Decoded],
];

/** Full-width letters and digits are valid in room names, so `keepWide` can exempt them. */
export function decode(original: string, keepWide = false): Decoded {
  const starts = Array.from({ length: original.length }, (_, i) => i);
  let mapped: Mapped = { text: original, starts, ends: starts.map((i) => i + 1) };
  const rules = keepWide ? RULES : [...RULES, [/[０-９Ａ-Ｚａ-ｚ]/gu, narrow] as const];
  for (let depth = 0; depth < MAX_DEPTH; depth++) {
    const before = mapped.text;
    mapped = unwrapProofpoint(rules.reduce(apply, mapped));
    if (mapped.text === before) break;
  }
  const gaps = new Set<number>();
  let removed = 0;
  const close = ({ 0: space, index }: RegExpExecArray) => {
    gaps.add(index - removed);
    removed += space.length;
    return "";
  };
  return { ...apply(mapped, [/\s+/gu, close]), gaps };
}

function apply(from: Mapped, [pattern, replace]: Rule): Mapped {
  const to = { text: "", starts: [] as number[], ends: [] as number[] };
  let at = 0;
  const copy = (end: number) => {
    to.text += from.text.slice(at, end);
    for (; at < end; at++) {
      to.starts.push(from.starts[at]!);
      to.ends.push(from.ends[at]!);
    }
  };
  for (const match of from.text.matchAll(pattern)) {
    const replacement = replace(match);
    if (replacement === match[0]) continue;
    copy(match.index);
    at += match[0].length;
    to.text += replacement;
    for (let i = 0; i < replacement.length; i++) {
      to.starts.push(from.starts[match.index]!);
      to.ends.push(from.ends[at - 1]!);
    }
  }
  if (at === 0) return from;
  copy(from.text.length);
  return to;
}

/** Version 2 of Proofpoint URL Defense writes "-" for "%" and "_" for "/" (Proofpoint's URLDefenseDecode.py). */
function unwrapProofpoint(mapped: Mapped): Mapped {
  const text = mapped.text.replace(/https?-3A__[\w.-]+/gu, (url) => url.replaceAll("-", "%").replaceAll("_", "/"));
  return { ...mapped, text };
}

function percentDecoded([sequence]: RegExpExecArray): string {
  try {
    return decodeURIComponent(sequence);
  } catch {
    return sequence; // not UTF-8
  }
}

function base64Decoded([encoded]: RegExpExecArray): string {
  const whole = encoded.length % 4 === 1 ? encoded.slice(0, -1) : encoded;
  const text = atob(whole.replaceAll("-", "+").replaceAll("_", "/"));
  return /^[ -~]+$/u.test(text) ? text : encoded;
}
