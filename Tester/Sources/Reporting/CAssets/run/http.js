// Reads HTTP messages from the TCP segments that the page embeds.

// The addresses and the bytes of a data segment, whose JSON may be cut off; undefined for other messages.
function segmentOf(body = "") {
  const parts = /"tcp":"data","from":"([^"]*)","to":"([^"]*)","number":(\d+).*?,"(text|bytes)":"((?:[^"\\]|\\u\w{4}|\\["\\/bfnrt])*)/.exec(body);
  if (!parts) return undefined;
  const [, from, to, number, form, escaped] = parts;
  const isCut = body.endsWith("…");
  try {
    const data = JSON.parse(`"${isCut ? escaped.replace(/…$/, "") : escaped}"`);
    const bytes = form === "text" ? new TextEncoder().encode(data)
      : Uint8Array.from(atob(data.slice(0, data.length - (data.length % 4))), (letter) => letter.charCodeAt(0));
    return { route: `${from} → ${to}`, number: Number(number), bytes, isCut };
  } catch {
    return undefined;
  }
}

// The head and the body that begin in a message, with the segments that continue it; undefined if it is not HTTP.
// eslint-disable-next-line no-unused-vars
function httpOf(run, message) {
  const type = run.types[run.type[message]];
  let last = segmentOf(run.bodyOf(message));
  if (last === undefined || !/^(HTTP \d|[A-Z]+ \/)/.test(type)) return undefined;
  const bytes = [...last.bytes];
  for (let next = message + 1; next < run.messageCount && !last.isCut; next += 1) {
    const segment = segmentOf(run.bodyOf(next));
    if (segment?.route !== last.route || segment.number !== last.number + 1) continue;
    if (!run.types[run.type[next]].endsWith(" body")) break;
    bytes.push(...segment.bytes);
    last = segment;
  }
  const text = new TextDecoder().decode(Uint8Array.from(bytes), { stream: true }).replaceAll("\r\n", "\n");
  const [head, ...rest] = type.endsWith(" body") ? ["", text] : text.split("\n\n");
  const body = rest.join("\n\n");
  return { route: last.route, head, body: body.includes("\uFFFD") ? "(binary data)" : body, isCut: last.isCut };
}
