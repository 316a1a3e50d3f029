const { FIXED, request, serve } = require("/kit/kit.js");

const items = new Set();
let isLoaded = false;

/** @returns {Promise<void>} */
async function watch() {
  let wasConnected = false;
  try {
    for await (const line of request("catalog", isLoaded && !FIXED ? "watch new" : "watch all", 5000)) {
      isLoaded = wasConnected = true;
      for (const item of line.split(" ")) items.add(item);
    }
  } catch (error) {
    console.log("watch failed:", error.message);
  }
  // Back off only while the catalog is unreachable.
  setTimeout(watch, wasConnected ? 0 : 100);
}

watch();
serve(() => [...items].join(" "));
