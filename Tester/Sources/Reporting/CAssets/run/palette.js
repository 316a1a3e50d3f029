// The colours of the page's theme, which the style sheet gives as custom properties.

class Palette {
  constructor(run, element) {
    const style = getComputedStyle(element);
    const colour = (name) => style.getPropertyValue(`--${name}`).trim();
    for (const name of ["paper", "panel", "ink", "muted", "line", "client", "ok", "legal", "fail", "info", "open", "fault"]) {
      this[name] = colour(name);
    }
    this.faultText = this.ink;
    this.focus = colour("focus");
    this.kinds = Array.from({ length: 8 }, (_, index) => colour(`kind${index}`));
    this.sides = Array.from({ length: 4 }, (_, index) => colour(`side${index}`));
    this.roles = { leader: colour("leader"), candidate: colour("candidate"), follower: colour("follower") };
    this.kindOfType = this.#kinds(run);
  }

  // Types of messages among nodes and services get colours of their own, the most frequent first; those of clients share
  // one.
  #kinds(run) {
    const counts = new Int32Array(run.types.length);
    for (let message = 0; message < run.messageCount; message += 1) {
      if (!isClientLane(run, run.from[message]) && !isClientLane(run, run.to[message])) counts[run.type[message]] += 1;
    }
    const types = [...counts.keys()].filter((type) => counts[type] > 0).sort((a, b) => counts[b] - counts[a] || a - b);
    return new Map(types.map((type, rank) => [type, rank % this.kinds.length]));
  }

  type(run, message) {
    const isClients = isClientLane(run, run.from[message]) || isClientLane(run, run.to[message]);
    return isClients ? this.client : this.ofType(run.type[message]);
  }

  // The colour of a message's label: that of clients' arrows is too pale for text.
  label(run, message) {
    const colour = this.type(run, message);
    return colour === this.client ? this.muted : colour;
  }

  ofType(type) {
    return this.kindOfType.has(type) ? this.kinds[this.kindOfType.get(type)] : this.client;
  }

  outcome(operation) { return this[styleOf(operation)]; }

  tint(name) {
    if (name.startsWith("side")) return this.sides[Number(name.slice(4)) % this.sides.length];
    return { deaf: this.fault, down: this.fail, paused: this.info }[name] ?? this.fault;
  }
}

function isClientLane(run, lane) {
  return run.lanes[lane].role === "client" || run.lanes[lane].role === "setup";
}
