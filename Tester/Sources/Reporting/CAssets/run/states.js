// The state of each node at each instant, and the differences between nodes.

// The number of states between two that are kept whole, so that any state is found in few steps.
const KEYFRAMES = 32;

class States {
  // `run.states` are rows of time, node, the numbers of bytes kept at the start and at the end of the node's state
  // before, the text between, and the number of the node's steps that were skipped before this one, if any.
  constructor(run) {
    this.rows = run.states;
    this.ofNode = new Groups(run.nodes.length, this.rows.length, (row) => this.rows[row][1]);
    this.keyframes = new Map();
    // By node: the place and the state that were asked for last. While the instant moves, most nodes keep their state.
    this.latest = new Map();
    this.encoder = new TextEncoder();
    this.decoder = new TextDecoder();
  }

  get isEmpty() { return this.rows.length === 0; }

  // The place among a node's states of the last one at or before an instant; −1 for none. O(log n).
  placeAt(node, time) {
    const rows = this.ofNode.of(node);
    let [low, high] = [0, rows.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.rows[rows[middle]][0] <= time) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  // When the states that are shown for an instant were recorded: then, unless steps are skipped there.
  recordedAt(time) {
    let [low, high] = [0, this.rows.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.rows[middle][0] <= time) low = middle + 1;
      else high = middle;
    }
    for (let next = low; next < this.rows.length && this.rows[next][0] === this.rows[low][0]; next += 1) {
      if (this.rows[next][5] > 0) return low > 0 ? this.rows[low - 1][0] : time;
    }
    return time;
  }

  // The state at a place as JSON text; undefined if there is none.
  textAt(node, place) {
    return place < 0 ? undefined : this.decoder.decode(this.#bytesAt(node, place));
  }

  #bytesAt(node, place) {
    const rows = this.ofNode.of(node);
    let from = place - (place % KEYFRAMES);
    while (from > 0 && !this.keyframes.has(`${node}:${from}`)) from -= KEYFRAMES;
    let bytes = this.keyframes.get(`${node}:${from}`) ?? this.#apply(new Uint8Array(0), this.rows[rows[from]]);
    for (let next = from + 1; next <= place; next += 1) {
      bytes = this.#apply(bytes, this.rows[rows[next]]);
      if (next % KEYFRAMES === 0) this.keyframes.set(`${node}:${next}`, bytes);
    }
    return bytes;
  }

  #apply(bytes, [, , prefix, suffix, middle]) {
    const text = this.encoder.encode(middle);
    const next = new Uint8Array(prefix + text.length + suffix);
    next.set(bytes.subarray(0, prefix));
    next.set(text, prefix);
    next.set(bytes.subarray(bytes.length - suffix), prefix + text.length);
    return next;
  }

  // A node's state at an instant as members, with what its last step changed.
  at(node, time) {
    const place = this.placeAt(node, time);
    if (place < 0) return undefined;
    if (this.latest.get(node)?.place !== place) this.latest.set(node, { place, state: this.#stateAt(node, place) });
    return this.latest.get(node).state;
  }

  #stateAt(node, place) {
    const members = parseMembers(this.textAt(node, place));
    const before = parseMembers(this.textAt(node, place - 1) ?? "{}");
    const changed = new Set(Object.keys(members).filter((key) =>
      JSON.stringify(members[key]) !== JSON.stringify(before[key])));
    return { members, before, changed, time: this.rows[this.ofNode.of(node)[place]][0] };
  }
}

function parseMembers(text) {
  try {
    const value = JSON.parse(text);
    return typeof value === "object" && value !== null && !Array.isArray(value) ? value : { state: value };
  } catch {
    return { state: text };
  }
}

const isList = (value) => Array.isArray(value) && value.every((each) => typeof each !== "object" || each === null);

// For each node, the values of other nodes that it lacks, in words: "values lacks 29", "logs 10: 12 of 13".
// Only lists of plain values and objects are compared. O(size of the states).
function lacks(states) {
  const known = new Map();
  for (const state of states) {
    for (const [key, value] of Object.entries(state?.members ?? {})) {
      if (!known.has(key)) known.set(key, { values: new Set(), entries: new Map() });
      const { values, entries } = known.get(key);
      if (isList(value)) value.forEach((each) => values.add(each));
      else if (isObject(value)) {
        for (const [entry, content] of Object.entries(value)) entries.set(entry, Math.max(entries.get(entry) ?? 0, lengthOf(content)));
      }
    }
  }
  return states.map((state) => Object.entries(state?.members ?? {}).flatMap(([key, value]) => {
    const { values, entries } = known.get(key);
    if (isList(value)) return lackOf(key, values, value);
    return isObject(value) ? [...lackOf(key, entries.keys(), Object.keys(value)), ...shorterLists(key, value, entries)] : [];
  }));
}

const isObject = (value) => typeof value === "object" && value !== null;
const lengthOf = (value) => (Array.isArray(value) ? value.length : 0);

function lackOf(key, all, own) {
  const missing = missingFrom(own, all);
  return missing.length > 0 ? [`${key} lacks ${someOf(missing)}`] : [];
}

// The lists of an object that are shorter than another node's: "logs 10: 12 of 13".
function shorterLists(key, own, longest) {
  const shorter = Object.keys(own).filter((entry) => Array.isArray(own[entry]) && own[entry].length < longest.get(entry));
  return shorter.length > 0 ? [`${key} ${someOf(shorter.map((entry) => `${entry}: ${own[entry].length} of ${longest.get(entry)}`))}`] : [];
}

function someOf(values) {
  const shown = values.slice(0, 8).join(", ");
  return values.length > 8 ? `${shown} and ${values.length - 8} more` : shown;
}

// The change of a value by a step, in words: "added 29", "10: added 3", "was null".
function changeOf(before, after) {
  if (before === undefined) return "new";
  if (isList(before) && isList(after)) {
    const [added, removed] = [missingFrom(before, after), missingFrom(after, before)];
    const words = [added.length > 0 && `added ${someOf(added)}`, removed.length > 0 && `removed ${someOf(removed)}`].filter(Boolean);
    return words.length > 0 ? words.join(", ") : "reordered";
  }
  if (isObject(before) && isObject(after) && !Array.isArray(after)) {
    const entries = Object.keys({ ...before, ...after }).filter((key) => JSON.stringify(before[key]) !== JSON.stringify(after[key]));
    return someOf(entries.map((key) => `${key}: ${key in after ? changeOf(before[key], after[key]) : "removed"}`));
  }
  return `was ${shortened(JSON.stringify(before), 60)}`;
}

// The members of `all` that a list lacks.
function missingFrom(list, all) {
  const own = new Set(list);
  return [...all].filter((value) => !own.has(value));
}

// A value as text of bounded length: of a long list its length and its end, where what is new stands.
function valueText(value) {
  const text = JSON.stringify(value);
  if (text.length <= 160 || !Array.isArray(value)) return shortened(text, 160);
  const end = [];
  for (let index = value.length - 1; index >= 0; index -= 1) {
    end.unshift(JSON.stringify(value[index]));
    if (end.join(", ").length > 110) break;
  }
  return `[${value.length - end.length} more, ${end.join(", ")}]`;
}
