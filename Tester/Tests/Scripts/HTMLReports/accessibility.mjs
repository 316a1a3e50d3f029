// Checks that do not need an eye: names of controls, contrast of texts (WCAG 2.2, 1.4.3 and 4.1.2).

const ROLES = new Set(["button", "link", "checkbox", "searchbox", "textbox", "slider", "application", "image", "combobox", "DisclosureTriangle"]);

/** The controls and pictures that have no name. */
export async function nameProblems(page) {
  await page.send("Accessibility.enable");
  const { nodes } = await page.send("Accessibility.getFullAXTree");
  return nodes.filter((node) => !node.ignored && ROLES.has(node.role?.value) && !node.name?.value)
    .map((node) => `${node.role.value} without a name (${node.nodeId})`);
}

/** The texts whose contrast with what is behind them is too low: 4.5, or 3 for large ones. */
export function contrastProblems(page) {
  return page.value(`(() => {
    const parse = (colour) => { const [r, g, b, a = 1] = colour.match(/[\\d.]+/g).map(Number); return [r, g, b, a]; };
    const luminance = ([r, g, b]) => [r, g, b].map((v) => v / 255)
      .map((v) => (v <= 0.04045 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4)).reduce((sum, v, i) => sum + v * [0.2126, 0.7152, 0.0722][i], 0);
    const behind = (element) => {
      for (let at = element; at; at = at.parentElement) {
        const colour = parse(getComputedStyle(at).backgroundColor);
        if (colour[3] === 1) return colour;
      }
      return matchMedia("(prefers-color-scheme: dark)").matches ? [18, 18, 18, 1] : [255, 255, 255, 1];
    };
    const problems = new Set();
    const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    for (let node = walker.nextNode(); node; node = walker.nextNode()) {
      const element = node.parentElement;
      if (!node.textContent.trim() || element.closest("script, style, noscript, svg, [hidden]") || element.disabled) continue;
      if (element.getClientRects().length === 0) continue;
      const style = getComputedStyle(element);
      const [a, b] = [luminance(parse(style.color)), luminance(behind(element))];
      const ratio = (Math.max(a, b) + 0.05) / (Math.min(a, b) + 0.05);
      const isLarge = parseFloat(style.fontSize) >= 24 || (parseFloat(style.fontSize) >= 18.6 && style.fontWeight >= 600);
      if (ratio < (isLarge ? 3 : 4.5)) problems.add(element.tagName + "." + element.className + ": " + ratio.toFixed(2) + " " + node.textContent.trim().slice(0, 30));
    }
    return [...problems];
  })()`);
}
