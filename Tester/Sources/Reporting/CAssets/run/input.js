// Pointer, wheel and keyboard.

function attachDiagramInput(explorer) {
  const { canvas, view } = explorer;
  const pointers = new Map();
  let moved = 0;
  const pan = (dx, dy) => {
    view.top -= (view.isAcross ? dx : dy) / view.scale;
    view.shift -= view.isAcross ? dy : dx;
    view.clamp();
    explorer.schedule();
  };
  canvas.addEventListener("pointerdown", (event) => {
    canvas.setPointerCapture(event.pointerId);
    pointers.set(event.pointerId, [event.offsetX, event.offsetY]);
    moved = 0;
  });
  canvas.addEventListener("pointermove", (event) => {
    const last = pointers.get(event.pointerId);
    if (!last) {
      canvas.classList.toggle("over", explorer.diagram.hit(event.offsetX, event.offsetY) !== null);
      if (explorer.diskStrip) canvas.title = tipAt(explorer.diagram.diskBoxes, event.offsetX, event.offsetY);
      return;
    }
    const [dx, dy] = [event.offsetX - last[0], event.offsetY - last[1]];
    const other = [...pointers].find(([id]) => id !== event.pointerId)?.[1];
    pointers.set(event.pointerId, [event.offsetX, event.offsetY]);
    moved += Math.abs(dx) + Math.abs(dy);
    if (moved < 5) return;
    if (other) pinch(explorer, other, last, [event.offsetX, event.offsetY]);
    else pan(dx, dy);
  });
  const release = (event) => {
    if (pointers.delete(event.pointerId) && event.type === "pointerup" && moved < 5) {
      explorer.select(explorer.diagram.hit(event.offsetX, event.offsetY));
    }
  };
  canvas.addEventListener("pointerup", release);
  canvas.addEventListener("pointercancel", release);
  canvas.addEventListener("wheel", (event) => {
    const before = [view.top, view.shift, view.scale];
    if (event.ctrlKey || event.metaKey) view.zoom(Math.exp(-event.deltaY / 300), view.positionAt(event.offsetX, event.offsetY));
    else pan(-event.deltaX, -event.deltaY);
    explorer.schedule();
    // At the end of the run the wheel moves the page.
    if (before.some((value, index) => value !== [view.top, view.shift, view.scale][index])) event.preventDefault();
  }, { passive: false });
  canvas.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const action = keyActions(explorer, pan)[event.key];
    if (!action) return;
    event.preventDefault();
    action();
  });
}

// Two fingers: the distance zooms about the middle.
function pinch(explorer, other, from, to) {
  const distance = (point) => Math.hypot(point[0] - other[0], point[1] - other[1]) || 1;
  const middle = [(to[0] + other[0]) / 2, (to[1] + other[1]) / 2];
  explorer.view.zoom(distance(to) / distance(from), explorer.view.positionAt(...middle));
  explorer.schedule();
}

function keyActions(explorer, pan) {
  const { view } = explorer;
  const zoom = (factor) => {
    const cursor = explorer.cursor >= 0 ? view.layout.position[explorer.cursor] : (view.from + view.to) / 2;
    view.zoom(factor, cursor);
    explorer.schedule();
  };
  const show = (from, to) => {
    view.show(from, to);
    explorer.schedule();
  };
  const seen = view.to - view.from;
  return {
    ...explorer.raftPanel?.keyActions,
    j: () => explorer.step(1), k: () => explorer.step(-1),
    "]": () => explorer.visit(explorer.cursor < 0 ? -1 : effectOf(explorer.run, explorer.cursor)),
    "[": () => explorer.visit(explorer.cursor < 0 ? -1 : causeOf(explorer.run, explorer.cursor)),
    ArrowUp: () => pan(0, 60), ArrowDown: () => pan(0, -60), ArrowLeft: () => pan(60, 0), ArrowRight: () => pan(-60, 0),
    "+": () => zoom(1.5), "=": () => zoom(1.5), "-": () => zoom(1 / 1.5), 0: () => show(view.layout.start, view.layout.end),
    Home: () => show(view.layout.start, view.layout.start + seen), End: () => show(view.layout.end - seen, view.layout.end),
    "/": () => explorer.valueInput.focus(),
    Enter: () => {
      if (explorer.cursor >= 0) view.centre(view.layout.position[explorer.cursor]);
      explorer.schedule();
    },
    Escape: () => explorer.select(null),
  };
}

function attachOverviewInput(explorer) {
  const { overviewCanvas: canvas } = explorer;
  let drag = null;
  const show = (from, to) => {
    const { layout } = explorer.view;
    explorer.view.show(layout.positionOf(Math.min(from, to)), layout.positionOf(Math.max(from, to)));
    explorer.schedule();
  };
  canvas.addEventListener("pointerdown", (event) => {
    canvas.setPointerCapture(event.pointerId);
    const { view, overview } = explorer;
    const [left, right] = [overview.x(view.layout.timeAt(view.from)), overview.x(view.layout.timeAt(view.to))];
    const isInside = event.offsetX >= left && event.offsetX <= right && right - left < overview.width - 4;
    drag = { start: event.offsetX, isMove: isInside, at: overview.x(view.layout.timeAt((view.from + view.to) / 2)) };
  });
  canvas.addEventListener("pointermove", (event) => {
    if (drag === null) return;
    const { view, overview } = explorer;
    if (drag.isMove) {
      view.centre(view.layout.positionOf(overview.time(drag.at + event.offsetX - drag.start)));
      explorer.schedule();
    } else if (Math.abs(event.offsetX - drag.start) > 4) show(overview.time(drag.start), overview.time(event.offsetX));
  });
  canvas.addEventListener("pointerup", (event) => {
    if (drag !== null && Math.abs(event.offsetX - drag.start) <= 4) explorer.lookAt(explorer.overview.time(event.offsetX));
    drag = null;
  });
}
