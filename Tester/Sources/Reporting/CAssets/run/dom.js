// Elements of the page. Texts of a run become text nodes only, so nothing in them is taken for markup.

// Makes an element. Attributes that are functions listen to the event of their name; false and undefined are left out,
// true is an attribute without a value. Children are elements or texts.
function element(name, attributes = {}, ...children) {
  const made = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) {
    if (typeof value === "function") made.addEventListener(key, value);
    else if (value !== false && value !== undefined) made.setAttribute(key, value === true ? "" : value);
  }
  made.append(...children.filter((child) => child !== null && child !== false));
  return made;
}

function button(label, action, attributes = {}) {
  return element("button", { type: "button", click: action, ...attributes }, label);
}

// A box with a label, for one choice of several.
function checkbox(label, isChecked, change, swatch = null) {
  const input = element("input", { type: "checkbox", checked: isChecked, change: () => change(input.checked) });
  if (swatch !== null) swatch = swatchOf(swatch);
  return element("label", { class: "choice" }, input, swatch, visible(label));
}

// A small square of a colour. The policy of the page forbids style attributes in markup, not properties set by script.
function swatchOf(colour) {
  const swatch = element("span", { class: "swatch", "aria-hidden": "true" });
  swatch.style.backgroundColor = colour;
  return swatch;
}

function download(name, type, text) {
  const url = URL.createObjectURL(new Blob([text], { type }));
  element("a", { href: url, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(url), 1000);
}

// Sets an element's text if it is another: the same text again would lay out the page again.
function setText(target, text) {
  if (target.textContent !== text) target.textContent = text;
}
