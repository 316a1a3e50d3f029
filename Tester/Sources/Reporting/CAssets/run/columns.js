// Columns of numbers, as the page embeds them: base64 of LEB128, seven bits per byte, the lowest first.

// Yields the numbers of a column as a Float64Array, which is exact up to 2^53. O(length).
function decodeColumn(text, count) {
  const bytes = Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
  const numbers = new Float64Array(count);
  let at = 0;
  for (let index = 0; index < count; index += 1) {
    let [number, factor, byte] = [0, 1, 0];
    do {
      byte = bytes[at];
      at += 1;
      number += (byte & 127) * factor;
      factor *= 128;
    } while (byte > 127);
    numbers[index] = number;
  }
  return numbers;
}

// The integers that are written as 0, 1, 2, 3, 4, … for 0, −1, 1, −2, 2, ….
const signed = (number) => (number % 2 === 0 ? number / 2 : -(number + 1) / 2);

// The texts that `EmbeddedBodies.swift` writes: a number stands for as many comma-separated parts of the previous text.
function decodeTexts(differences) {
  let previous = [];
  return differences.map((runs) => {
    const parts = [];
    for (const run of runs) parts.push(...(typeof run === "string" ? run.split(",") : previous.slice(parts.length, parts.length + run)));
    previous = parts;
    return parts.join(",");
  });
}
