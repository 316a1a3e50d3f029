const { FIXED, request, serve } = require("/kit/kit.js");

let items = "";

/** @returns {Promise<void>} */
async function refresh() {
  try {
    for await (const line of request("db", "all", FIXED ? 5000 : 0)) items = line;
  } catch (error) {
    console.log("refresh failed:", error.message);
  }
  setTimeout(refresh, 1000);
}

refresh();
serve(() => items);
