// The figures of a page that are wider than their place.

// Scrolls each figure to what is wrong in it: the red bar of a register, or the first red cell of a table.
function scrollFiguresToWhatIsWrong(section) {
  for (const figure of section.querySelectorAll("figure:has(.plot)")) {
    const wrong = figure.querySelector("rect.wrong, g > rect.bad");
    if (wrong === null) continue;
    const [frame, box] = [figure.getBoundingClientRect(), wrong.getBoundingClientRect()];
    // A bar has its label at its beginning.
    if (box.right > frame.right) figure.scrollLeft += box.left - frame.left - Math.max(16, (frame.width - box.width) / 2);
  }
}
