// The sections of a report as tabs: one is open, and a link opens the one that holds its target.

/* global scrollFiguresToWhatIsWrong */

// eslint-disable-next-line no-unused-vars
class Tabs {
  /**
   * @param {HTMLElement} home An element of the tab for an address without a fragment.
   * @param {HTMLElement | undefined} docked A section that becomes a part of the diagram's, and so has no tab.
   */
  constructor(home, docked) {
    this.home = home;
    this.tabs = [];
    for (const link of document.querySelectorAll("nav a")) {
      const section = document.getElementById(link.hash.slice(1)).parentElement;
      if (section === docked) link.remove();
      else this.tabs.push({ link, section });
    }
    this.open(home);
    window.addEventListener("hashchange", () => this.follow());
    // A link that is followed again fires no `hashchange`.
    document.addEventListener("click", ({ target }) => {
      if (target instanceof Element && target.closest("a")?.hash === location.hash) this.follow();
    });
  }

  /** Shows the element that the address names. */
  follow() {
    const target = location.hash === "" ? this.home : document.getElementById(location.hash.slice(1));
    if (target === null || !this.open(target) || location.hash === "") return;
    // The browser could not scroll to a target in a closed tab. On a phone, the tabs are below the header.
    if (target.matches("#sections > section > h2")) document.querySelector("nav").scrollIntoView();
    else target.scrollIntoView({ block: "nearest" });
  }

  /**
   * @param {HTMLElement} target
   * @returns {boolean} Whether a tab holds the element.
   */
  open(target) {
    const holder = this.tabs.find(({ section }) => section.contains(target));
    if (holder === undefined) return false;
    if (holder.link.hasAttribute("aria-current")) return true;
    for (const { link, section } of this.tabs) {
      section.classList.toggle("closed", section !== holder.section);
      link.removeAttribute("aria-current");
    }
    holder.link.setAttribute("aria-current", "true");
    holder.section.parentElement.scrollTop = 0;
    scrollFiguresToWhatIsWrong(holder.section);
    return true;
  }
}
