// Times, counts and values in words.

// Seconds with three decimals, rounded down as everywhere in a report: "2.104 s".
function seconds(microseconds) {
  const thousandths = Math.floor(microseconds / 1000);
  const sign = thousandths < 0 ? "−" : "";
  const text = String(Math.abs(thousandths)).padStart(4, "0");
  return `${sign}${text.slice(0, -3)}.${text.slice(-3)}\u00a0s`;
}

// A duration: "0.25 ms", "98 ms", "1.204 s".
function duration(microseconds) {
  // What is rounded to a thousand belongs to the next unit.
  if (microseconds >= 999500) return seconds(microseconds);
  return `${Number((microseconds / 1000).toPrecision(3))}\u00a0ms`;
}

function counted(count, noun) {
  return `${count.toLocaleString("en-US")} ${noun}${count === 1 ? "" : "s"}`;
}

function shortened(text, limit) {
  return text.length > limit ? `${text.slice(0, limit - 1)}…` : text;
}

// A text for one line: control characters become their symbols, and marks that change the direction of writing, which
// would reorder what stands beside them, are shown by their code.
function visible(text) {
  return text
    .replace(/[\u0000-\u001f]/g, (character) => String.fromCharCode(0x2400 + character.charCodeAt(0)))
    .replace(/[\u007f-\u009f\u061c\u200e\u200f\u2028\u2029\u202a-\u202e\u2066-\u2069\ufeff]/g, (character) =>
      `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

const PROTOCOL_FIELDS = new Set(["type", "msg_id", "in_reply_to"]);

// The longest list that is written out on an arrow.
const LISTED = 5;

// The content of a body in a few characters: its values without the fields of the protocol. Of a long list it says whether
// it has the value `about`, given as JSON.
function valueOf(body, about = undefined) {
  if (body === undefined) return "";
  try {
    const content = JSON.parse(body);
    // The type of a segment between sockets describes its content already.
    if (content.tcp !== undefined) return "";
    // Built-in gossip has values only in `entries`, whose rows are [node, incarnation, first number, values…].
    const rows = content.type === "gossip" && ((content.has || content.counts) && "at" in content ? content.entries ?? [] : content.push && content.entries);
    if (Array.isArray(rows) && rows.every((row) => Array.isArray(row) && row.length > 3)) {
      const values = rows.flatMap((row) => row.slice(3)).map((value) => JSON.stringify(value));
      return values.length > 1 && values.includes(about) ? `with ${about}` : values.join(", ");
    }
    return Object.entries(content).filter(([key]) => !PROTOCOL_FIELDS.has(key)).map(([key, value]) => {
      if (typeof value === "string") return value;
      if (key === "txn" && Array.isArray(value)) return value.map(stepOf).join(", ");
      if (about === undefined || !Array.isArray(value) || value.length <= LISTED) return JSON.stringify(value);
      return `${value.some((each) => JSON.stringify(each) === about) ? "with" : "without"} ${about}`;
    }).join(" ");
  } catch {
    // The page has only its beginning.
    return "";
  }
}

// A step of a transaction: "append 8 3", "r 8 [1,2]", "r 8".
function stepOf(step) {
  return Array.isArray(step) ? step.filter((part) => part !== null).map((part) => (typeof part === "string" ? part : JSON.stringify(part))).join(" ")
    : JSON.stringify(step);
}

// The label of an arrow: "broadcast 29", not only "broadcast".
function labelOf(run, message, about = undefined, limit = 28) {
  const value = valueOf(run.bodyOf(message), about);
  return visible(shortened(`${run.types[run.type[message]]}${value === "" ? "" : ` ${value}`}`, limit));
}

// An operation with its argument and result: "read 3 → 7". Of a transaction the steps say all: "append 3 12, r 3 [10,11]".
function labelOfOperation({ f, value, result, hasSteps }, limit = 40) {
  const part = (sign, text) => (text === undefined || text === "null" ? "" : `${sign}${text}`);
  return visible(shortened(hasSteps ? result ?? value : `${f}${part(" ", value)}${part(" → ", result)}`, limit));
}

// How an operation ended, as the history says it.
const outcomeOf = (operation) => operation.outcome ?? "never completed";

// The name of an operation's colour. A failure that correct nodes give too, such as that of a compare-and-set, is not red.
const styleOf = (operation) => (operation.isLegal ? "legal" : operation.outcome ?? "open");

// "30 of 212 messages", or "212 messages" if these are all.
function share(count, all, noun) {
  return `${count < all ? `${count.toLocaleString("en-US")} of ` : ""}${counted(all, noun)}`;
}
