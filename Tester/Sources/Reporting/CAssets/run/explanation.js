// What the header says about the story that the diagram shows, beside the first example.

/* global CounterChart, element, visible */

/** The explanation of a story's example; null if the report has none. */
function accountOf(run, story) {
  return document.getElementById(`account-${run.stories.indexOf(story)}`);
}

/** The numbers of the faults that an explanation names. */
// eslint-disable-next-line no-unused-vars
function faultsNamedIn(account) {
  const links = Array.from(account?.querySelectorAll('a[href^="#fault-"]') ?? []);
  return new Set(links.map((link) => Number(link.hash.slice("#fault-".length))));
}

// eslint-disable-next-line no-unused-vars
class Explanation {
  /** @param {Explorer} explorer */
  constructor(explorer) {
    this.explorer = explorer;
    this.header = document.querySelector("header");
    this.element = element("div", { class: "story" });
    this.header.querySelector(":scope > :is(.first-failure, .lead):not(:has(~ .first-failure))").after(this.element);
  }

  /** @param {object | null} story */
  show(story) {
    const { run } = this.explorer;
    const text = this.textOf(story);
    this.chart = story?.divergence && new CounterChart(run, story.divergence);
    this.element.replaceChildren(...text, ...(this.chart ? [this.chart.element] : []));
    this.draw();
    if (story !== null) this.header.scrollTop = text.length > 0 && story !== run.stories[0] ? this.element.offsetTop : 0;
  }

  /** The heading and the text for a story, unless the header has its explanation already. */
  textOf(story) {
    if (story?.isRoute) {
      return [element("h3", {}, visible(`How value ${story.value} reached all nodes`)),
        element("p", {}, "Time runs downward. Each arrow to a node is the first message that brought it this value.")];
    }
    const account = accountOf(this.explorer.run, story);
    if (account === null || this.header.contains(account)) return [];
    return [element("h3", {}, `Anomaly: ${story.name}`), ...account.cloneNode(true).childNodes];
  }

  draw() { this.chart?.draw(this.explorer.palette, this.explorer.fonts); }
}
