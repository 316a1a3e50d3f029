// The messages in view as a Mermaid sequence diagram, for texts.

// The largest number of messages: longer diagrams are not readable.
const MERMAID_MESSAGES = 60;

// A text that cannot end a label: characters with a meaning in Mermaid are written as their numbers.
function mermaidText(text) {
  return visible(text).replace(/[#;:%<>&"{}()[\]`|\\]/g, (character) => `#${character.codePointAt(0)};`);
}

function mermaid(run, view, filter) {
  const events = [];
  view.layout.forEachMessage(view.from, view.to, 1, (message) => {
    if (!filter.message[message] || events.length >= MERMAID_MESSAGES) return;
    const arrivals = run.arrivals.of(message);
    events.push({ message, event: arrivals.length > 0 ? arrivals[0] : run.send[message] });
  });
  events.sort((a, b) => a.event - b.event);
  const lanes = filter.lanes.filter((lane) => events.some(({ message }) => run.from[message] === lane || run.to[message] === lane));
  const lines = ["sequenceDiagram"];
  for (const lane of lanes) lines.push(`  participant L${lane} as ${mermaidText(run.laneName(lane))}`);
  for (const { message, event } of events) {
    const arrow = run.isLost(message) ? "--x" : "->>";
    const time = mermaidText(seconds(run.time[event]).replace("\u00a0", " "));
    lines.push(`  L${run.from[message]}${arrow}L${run.to[message]}: ${mermaidText(labelOf(run, message))} (${time})`);
  }
  return `${lines.join("\n")}\n`;
}
